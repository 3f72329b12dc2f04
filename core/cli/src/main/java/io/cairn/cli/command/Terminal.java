// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import java.io.PrintStream;

/**
 * The output streams of a tool.
 *
 * @param out the stream for results
 * @param err the stream for all other output
 */
public record Terminal(PrintStream out, PrintStream err) {}
