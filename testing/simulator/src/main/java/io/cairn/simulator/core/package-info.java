// SPDX-License-Identifier: Apache-2.0
/**
 * Small clusters of bare Raft cores: no shell, no clock, no files, only inputs and effects.
 *
 * <p>A {@link io.cairn.simulator.core.ScenarioRunner} executes text files, one command at a time;
 * start reading there. {@code CoreMember} carries out effects on the simplest possible disk and
 * state machine, and {@code CoreInvariants} checks every step with access to all members and their
 * disks. This package must not depend on the shell, the write-ahead log or the kernel.
 */
@NullMarked
package io.cairn.simulator.core;

import org.jspecify.annotations.NullMarked;
