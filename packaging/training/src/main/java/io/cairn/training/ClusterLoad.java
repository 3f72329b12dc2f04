// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import static io.cairn.training.Requests.get;
import static io.cairn.training.Requests.key;
import static io.cairn.training.Requests.put;

import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The requests that the training client sends to the members of a cluster. */
final class ClusterLoad {
  /**
   * The number of rounds. It is small to limit memory use: all three members keep their caches in
   * the same heap.
   */
  private static final int ROUNDS = 2;

  private static final int PUTS_AT_LEADER = 8_000;
  private static final int PUTS_AT_FOLLOWER = 1_000;
  private static final int GETS = 5_000;
  private static final int IN_FLIGHT = 32;
  private static final int KEYS = 1_000;

  private ClusterLoad() {}

  static void run(List<URI> urls) throws Exception {
    List<Connections> members = new ArrayList<>();
    try {
      for (URI url : urls) {
        members.add(new Connections(url));
      }
      for (int round = 0; round < ROUNDS; round++) {
        for (Connections member : members) {
          int puts = leads(member) ? PUTS_AT_LEADER : PUTS_AT_FOLLOWER;
          member.send(puts, IN_FLIGHT, (kv, i) -> kv.put(put(key(i, KEYS))));
          member.send(GETS, IN_FLIGHT, (kv, i) -> kv.range(get(key(i, KEYS))));
        }
      }
    } finally {
      members.forEach(Connections::close);
    }
  }

  private static boolean leads(Connections member) throws Exception {
    StatusResponse status =
        MaintenanceGrpc.newFutureStub(member.one())
            .status(StatusRequest.getDefaultInstance())
            .get(Connections.SECONDS_MAX, TimeUnit.SECONDS);
    return status.getLeader() == status.getHeader().getMemberId();
  }
}
