// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.history.Users;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks permissions on one watch stream (P3 in docs/internals/simulator.md) whenever the member
 * produces a message. Each message is checked against the permissions in effect at the member's
 * current applied index.
 */
@OnLane("simulation")
final class WatchPermissions {
  /** A requested watcher, and the member's applied index at the time of the request. */
  private record Watcher(KeyRange range, long sinceIndex) {}

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final String user;
  private final Deque<Watcher> requested = new ArrayDeque<>();
  private final Map<Long, Watcher> watchers = new TreeMap<>();

  WatchPermissions(SimulatedCluster cluster, SimulatedMember member, String user) {
    this.cluster = cluster;
    this.member = member;
    this.user = user;
  }

  /** Records that the member has received a request to create a watcher. */
  void requested(WatchRequest request) {
    requested.add(
        new Watcher(new KeyRange(request.key(), request.rangeEnd()), member.lastApplied()));
  }

  /** Checks a message that the member has produced. */
  void sends(WatchMessage message) {
    switch (message) {
      case WatchMessage.Created _ -> watchers.put(message.watchId(), requested.remove());
      case WatchMessage.Refused refused -> checkRefusal(requested.remove(), refused.reason());
      case WatchMessage.Canceled canceled -> {
        Watcher watcher = watchers.remove(message.watchId());
        if (watcher != null && canceled.reason() != null) {
          checkRefusal(watcher, canceled.reason());
        }
      }
      case WatchMessage.Events _ -> {
        Watcher watcher = watchers.get(message.watchId());
        if (watcher != null && !isPermittedSince(member.lastApplied(), watcher)) {
          violated("sends events without permission to", watcher);
        }
      }
      case WatchMessage.Progress _ -> {}
    }
  }

  private void checkRefusal(Watcher watcher, Reason reason) {
    // Check that the refusal is justified. An ordinary user may also be refused for an invalid
    // token, so only PermissionDenied is checked. Root uses a certificate instead of a token, so
    // every refusal of root is checked.
    boolean needsCause = reason instanceof Reason.PermissionDenied || user.equals(Users.ROOT);
    if (needsCause && isPermittedSince(watcher.sinceIndex(), watcher)) {
      violated("wrongly responds with " + reason + " to", watcher);
    }
  }

  private boolean isPermittedSince(long index, Watcher watcher) {
    return user.equals(Users.ROOT)
        || cluster.rights().between(index, member.lastApplied()).stream()
            .allMatch(rights -> rights.mayRead(user, watcher.range()));
  }

  private void violated(String what, Watcher watcher) {
    cluster.found(
        new InvariantFailure(
            "P3",
            "%s at entry %d %s user '%s', who watches %s"
                .formatted(member, member.lastApplied(), what, user, watcher.range())));
  }
}
