// SPDX-License-Identifier: Apache-2.0
/**
 * Plans and writes an undo, for {@code cairnutl undo} and for the console. Start at {@link
 * io.cairn.operations.undo.Planner}.
 */
@NullMarked
package io.cairn.operations.undo;

import org.jspecify.annotations.NullMarked;
