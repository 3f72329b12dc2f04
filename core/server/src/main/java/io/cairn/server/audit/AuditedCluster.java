// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Records membership changes. */
@ThreadSafe
record AuditedCluster(ClusterService cluster, Recorder recorder) implements ClusterService {
  private static final String MEMBER = "member";
  private static final String URLS = "peer_urls";

  @Override
  public CompletionStage<Added> add(Caller caller, List<String> peerUrls, boolean learner) {
    return recorder.call(
        caller,
        What.of("MemberAdd", URLS, String.join(",", peerUrls)),
        () -> cluster.add(caller, peerUrls, learner));
  }

  @Override
  public CompletionStage<Members> remove(Caller caller, long id) {
    return recorder.call(
        caller,
        What.of("MemberRemove", MEMBER, MemberIds.text(id)),
        () -> cluster.remove(caller, id));
  }

  @Override
  public CompletionStage<Members> update(Caller caller, long id, List<String> peerUrls) {
    return recorder.call(
        caller,
        What.of("MemberUpdate", MEMBER, MemberIds.text(id), URLS, String.join(",", peerUrls)),
        () -> cluster.update(caller, id, peerUrls));
  }

  @Override
  public CompletionStage<Members> promote(Caller caller, long id) {
    return recorder.call(
        caller,
        What.of("MemberPromote", MEMBER, MemberIds.text(id)),
        () -> cluster.promote(caller, id));
  }

  @Override
  public CompletionStage<Members> list(Caller caller, boolean linearizable) {
    return cluster.list(caller, linearizable);
  }
}
