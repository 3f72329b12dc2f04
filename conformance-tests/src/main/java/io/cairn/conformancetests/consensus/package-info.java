// SPDX-License-Identifier: Apache-2.0
/**
 * Tests whether a consensus engine satisfies the contract {@code io.cairn.spi.consensus}.
 *
 * <p>{@link io.cairn.conformancetests.consensus.ConsensusConformance} has a class per rule. Members
 * run in virtual time, with disks whose power can be cut and a network whose links can be cut. The
 * tests observe the engine only through its state machine, its proposals and its disk. To be
 * testable, an engine must access time, disk and network only through {@code
 * io.cairn.spi.environment}.
 *
 * <p>This package must never depend on an engine or its protocol. Start reading at {@link
 * io.cairn.conformancetests.consensus.ConsensusFixture}.
 */
@NullMarked
package io.cairn.conformancetests.consensus;

import org.jspecify.annotations.NullMarked;
