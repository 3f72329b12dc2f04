// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.spi.environment.Rng;
import java.util.List;
import java.util.Optional;

/** Finds and numbers the members of a cluster. The default ids are the same as in etcd. */
public interface Naming extends PeerUrlMatch.Resolver {
  /** Uses neither discovery nor DNS. */
  Naming LITERAL = host -> host;

  /** Finds the founders if a discovery method is configured. The call may block. */
  default Optional<InitialCluster> discover() {
    return Optional.empty();
  }

  default long founderId(List<String> peerUrls, String token) {
    return MemberIds.ofInitialMember(peerUrls, token);
  }

  default long clusterId(List<Long> founders) {
    return MemberIds.ofCluster(founders);
  }

  /** Returns a nonzero id that no member has had. */
  default long newId(Rng rng) {
    return rng.next() | 1;
  }
}
