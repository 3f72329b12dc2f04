// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks proposals from their arrival until they are committed or dropped. This includes proposals
 * that are forwarded to the leader.
 *
 * <p>Start reading at {@link io.cairn.consensusraft.proposals.ProposalTracker}.
 */
@NullMarked
package io.cairn.consensusraft.proposals;

import org.jspecify.annotations.NullMarked;
