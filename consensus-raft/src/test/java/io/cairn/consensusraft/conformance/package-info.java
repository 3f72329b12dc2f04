// SPDX-License-Identifier: Apache-2.0
/**
 * Tests Raft against the published consensus contract, and the conformance kit against faulty
 * engines.
 *
 * <p>This package must not depend on Raft's internals: members are created as distributions create
 * them. Start reading at {@link io.cairn.consensusraft.conformance.RaftFixture}.
 */
@NullMarked
package io.cairn.consensusraft.conformance;

import org.jspecify.annotations.NullMarked;
