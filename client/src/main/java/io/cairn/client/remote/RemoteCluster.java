// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The messages of the service Cluster. */
record RemoteCluster(Connection connection) implements ClusterService {
  static final Rpc LIST = Rpc.read("Cluster/MemberList");

  static FieldWriter listRequest(boolean linearizable) {
    return new FieldWriter().flag(1, linearizable);
  }

  @Override
  public CompletionStage<Added> add(Caller caller, List<String> peerUrls, boolean learner) {
    return connection.call(
        Rpc.write("Cluster/MemberAdd"),
        new FieldWriter().strings(1, peerUrls).flag(2, learner),
        added ->
            new Added(
                added.header(),
                member(added.message(2)),
                added.messages(3, RemoteCluster::member)));
  }

  @Override
  public CompletionStage<Members> remove(Caller caller, long id) {
    return members(Rpc.write("Cluster/MemberRemove"), new FieldWriter().number(1, id));
  }

  @Override
  public CompletionStage<Members> update(Caller caller, long id, List<String> peerUrls) {
    return members(
        Rpc.write("Cluster/MemberUpdate"), new FieldWriter().number(1, id).strings(2, peerUrls));
  }

  @Override
  public CompletionStage<Members> promote(Caller caller, long id) {
    return members(Rpc.write("Cluster/MemberPromote"), new FieldWriter().number(1, id));
  }

  @Override
  public CompletionStage<Members> list(Caller caller, boolean linearizable) {
    return members(LIST, listRequest(linearizable));
  }

  private CompletionStage<Members> members(Rpc rpc, FieldWriter request) {
    return connection.call(
        rpc, request, all -> new Members(all.header(), all.messages(2, RemoteCluster::member)));
  }

  private static Member member(FieldReader member) {
    return new Member(
        member.number(1), member.string(2), member.strings(3), member.strings(4), member.flag(5));
  }
}
