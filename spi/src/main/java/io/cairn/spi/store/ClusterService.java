// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The membership of the cluster (V6-V10). */
@ThreadSafe
public interface ClusterService {
  /** The cluster's members, in ascending order of ID. */
  record Members(ResponseHeader header, List<Member> members) {}

  /** The result of adding a member: the new member and the full member list. */
  record Added(ResponseHeader header, Member member, List<Member> members) {}

  /** Adds a member. */
  CompletionStage<Added> add(Caller caller, List<String> peerUrls, boolean learner);

  /** Removes a member. */
  CompletionStage<Members> remove(Caller caller, long id);

  /** Changes a member's peer URLs. */
  CompletionStage<Members> update(Caller caller, long id, List<String> peerUrls);

  /** Promotes a learner to a voting member. */
  CompletionStage<Members> promote(Caller caller, long id);

  /** Lists the members. */
  CompletionStage<Members> list(Caller caller, boolean linearizable);
}
