// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import java.io.PrintStream;

/**
 * The output streams of a tool.
 *
 * @param out results
 * @param err everything else
 */
public record Terminal(PrintStream out, PrintStream err) {}
