// SPDX-License-Identifier: Apache-2.0
/**
 * Detects that a member's data directory has been replaced.
 *
 * <p>If a member's directory is emptied or restored from a copy, the member forgets votes and
 * acknowledgements and could contradict them. To detect this, members record each other's restart
 * counts. Each member also sends the history of its directory when it connects. Start reading at
 * {@link io.cairn.consensusraft.identity.PeerIncarnations}.
 */
@NullMarked
package io.cairn.consensusraft.identity;

import org.jspecify.annotations.NullMarked;
