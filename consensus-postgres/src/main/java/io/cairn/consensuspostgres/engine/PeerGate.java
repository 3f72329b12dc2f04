// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Response;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Admits only peers that use this member's journal.
 *
 * <p>A copy of the database has the original's cluster ID and member list, so its members call the
 * original's members. A copy also has their rows, but those rows never change there. A process is
 * therefore admitted once this member has seen it write its row.
 */
@ThreadSafe
final class PeerGate implements PeerNetwork.Gate {
  /** The rows of the previous response, or null before the first. Only the journal lane uses it. */
  private @Nullable List<Response.Presence> previous;

  // The run of each admitted member. The journal lane writes the map, and the network reads it. A
  // stale value only delays a connection, because the network dials again.
  private final Map<Long, Long> runs = new ConcurrentHashMap<>();

  /** Guards {@code network}, and presents this process's {@code run} to the gates of its peers. */
  static PeerGate install(PeerNetwork network, long run) {
    PeerGate gate = new PeerGate();
    network.admit(gate);
    network.present(() -> evidenceOf(run));
    return gate;
  }

  static Bytes evidenceOf(long run) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(run).array());
  }

  @OnLane("journal")
  void observe(List<Response.Presence> present) {
    for (Response.Presence row : present) {
      if (previous != null && !previous.contains(row)) {
        runs.put(row.member(), row.run());
      }
    }
    if (runs.size() > present.size()) {
      runs.keySet().retainAll(present.stream().map(Response.Presence::member).toList());
    }
    previous = present;
  }

  @Override
  public @Nullable String refuses(long member, long incarnation, long boot, Bytes evidence) {
    Long run = runs.get(member);
    if (run != null && evidence.equals(evidenceOf(run))) {
      return null;
    }
    return ("member %x has not been seen in its peer's database. That is normal for a moment after"
            + " a start; if it lasts, one of the two uses a copy of the database, or cannot"
            + " reach it")
        .formatted(member);
  }
}
