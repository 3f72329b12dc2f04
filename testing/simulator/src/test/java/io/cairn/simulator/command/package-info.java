// SPDX-License-Identifier: Apache-2.0
/** Tests of the simulator's commands, as the {@code ci} profile runs them. */
@NullMarked
package io.cairn.simulator.command;

import org.jspecify.annotations.NullMarked;
