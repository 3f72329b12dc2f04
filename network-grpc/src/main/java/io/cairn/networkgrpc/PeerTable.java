// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the other members: members in the member list, removed members, and members that have
 * connected but are not yet in the list.
 */
@ThreadSafe
final class PeerTable {
  static final int UNKNOWN_MAX = 16;

  private final Map<Long, Rejection> forgotten = new ConcurrentHashMap<>();

  /**
   * The peers that have connected but are not in the member list, oldest first. Guarded by this.
   */
  private final SequencedMap<Long, Peer> unknown = new LinkedHashMap<>();

  // A copy-on-write array. It is replaced under the lock, so that senders can find a member without
  // locking.
  private volatile Peer[] peers = {};

  /** The member with that id, if any. */
  @Nullable Peer find(long id) {
    for (Peer peer : peers) {
      if (peer.id() == id) {
        return peer;
      }
    }
    return null;
  }

  /** All members. */
  Peer[] all() {
    return peers.clone();
  }

  /** Whether the member was removed. */
  boolean isForgotten(long id) {
    return forgotten.containsKey(id);
  }

  /** The rejection for a member that was removed; null for any other. */
  @Nullable Rejection findRemoval(long id) {
    return forgotten.get(id);
  }

  /** Returns the peer with this id, and records that it is in the member list. */
  synchronized Peer know(long id, PeerEnvironment environment) {
    forgotten.remove(id);
    unknown.remove(id);
    Peer known = find(id);
    return known == null ? add(id, environment) : known;
  }

  /**
   * Returns the peer for a member that has just connected, and adds the peer if it is new. If there
   * are then too many unknown members, the oldest is disconnected. Must be called on the loop.
   *
   * @return null if the member has been removed
   */
  @Nullable Peer meet(long id, PeerEnvironment environment) {
    Peer met;
    Peer oldest;
    synchronized (this) {
      Peer known = find(id);
      if (known != null || isForgotten(id)) {
        return known;
      }
      met = add(id, environment);
      unknown.put(id, met);
      oldest = unknown.size() > UNKNOWN_MAX ? unknown.firstEntry().getValue() : null;
    }
    if (oldest != null) {
      dropIfUnknown(oldest, "too many unknown members are connected");
    }
    return met;
  }

  /** Whether {@code peer} has connected without being in the member list. */
  synchronized boolean isUnknown(Peer peer) {
    return unknown.containsKey(peer.id());
  }

  /** The peers that have connected but are not in the member list, oldest first. */
  synchronized List<Peer> listUnknown() {
    return List.copyOf(unknown.values());
  }

  /** Removes the member permanently. The caller must close the returned peer. */
  synchronized @Nullable Peer forget(long id, Rejection removal) {
    forgotten.put(id, removal);
    unknown.remove(id);
    return remove(id);
  }

  private void dropIfUnknown(Peer peer, String reason) {
    boolean isGone;
    synchronized (this) {
      isGone = unknown.remove(peer.id(), peer);
      if (isGone) {
        var _ = remove(peer.id());
      }
    }
    if (isGone) {
      peer.close(null, reason);
    }
  }

  private Peer add(long id, PeerEnvironment environment) {
    Peer peer = new Peer(id, environment, unheard -> dropIfUnknown(unheard, "it has disconnected"));
    Peer[] more = Arrays.copyOf(peers, peers.length + 1);
    more[peers.length] = peer;
    peers = more;
    return peer;
  }

  private @Nullable Peer remove(long id) {
    Peer found = find(id);
    peers = Arrays.stream(peers).filter(peer -> peer.id() != id).toArray(Peer[]::new);
    return found;
  }
}
