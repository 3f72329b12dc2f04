// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether a member still has the data directory that it had when it cast votes and
 * acknowledged entries.
 *
 * <p>A member with an emptied or restored directory could break promises that it does not remember.
 * Members therefore record each other's restart counts and send the history of their own directory
 * when they connect. Start reading at {@link io.cairn.consensusraft.identity.PeerIncarnations}.
 */
@NullMarked
package io.cairn.consensusraft.identity;

import org.jspecify.annotations.NullMarked;
