// SPDX-License-Identifier: Apache-2.0
/**
 * The types that all commands use: options, output, errors, and the parts that a distribution
 * provides.
 *
 * <p>This package does not depend on any particular command. Start reading at {@link
 * io.cairn.cli.command.Command}.
 */
@NullMarked
package io.cairn.cli.command;

import org.jspecify.annotations.NullMarked;
