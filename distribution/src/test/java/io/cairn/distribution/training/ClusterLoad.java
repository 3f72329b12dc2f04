// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import static io.cairn.distribution.training.Requests.get;
import static io.cairn.distribution.training.Requests.key;
import static io.cairn.distribution.training.Requests.put;

import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What the training client sends to the members of a cluster. */
final class ClusterLoad {
  /** So few puts in all that three members' caches fit into the heap of one. */
  private static final int ROUNDS = 4;

  private static final int PUTS_AT_LEADER = 8_000;
  private static final int PUTS_AT_FOLLOWER = 1_000;
  private static final int GETS = 5_000;
  private static final int IN_FLIGHT = 32;
  private static final int KEYS = 1_000;

  private ClusterLoad() {}

  static void run(List<Integer> ports, TrainingTls tls) throws Exception {
    SslContext context =
        GrpcSslContexts.forClient()
            .trustManager(tls.authority().toFile())
            .keyManager(tls.certificate().toFile(), tls.key().toFile())
            .build();
    List<Connections> members = new ArrayList<>();
    try {
      for (int port : ports) {
        members.add(
            new Connections(
                NettyChannelBuilder.forAddress(TrainingTls.HOST, port).sslContext(context)));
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
