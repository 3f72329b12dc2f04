// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.kernel.state.StateStore;

/**
 * A complete snapshot from another member. It is stored durably alongside the current state.
 *
 * @param store the store that holds the snapshot
 * @param point the snapshot's position in the log
 * @param registries the snapshot's registries, excluding users and roles, which are read from the
 *     store when the snapshot is installed
 */
public record ReceivedState(
    StateStore store, Recovery.Recovered point, ReplicatedState.Registries registries) {}
