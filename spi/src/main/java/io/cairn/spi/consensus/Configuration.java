// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import java.util.List;

/**
 * The members of the cluster, as consensus knows them.
 *
 * @param voters the IDs of the members that vote, ascending as unsigned numbers
 * @param learners the IDs of the members without a vote, in the same order
 */
public record Configuration(List<Long> voters, List<Long> learners) {
  /** The configuration without any members. */
  public static final Configuration EMPTY = new Configuration(List.of(), List.of());

  /** Sorts both lists. */
  public Configuration {
    voters = voters.stream().sorted(Long::compareUnsigned).toList();
    learners = learners.stream().sorted(Long::compareUnsigned).toList();
  }

  /** Whether {@code member} votes. */
  public boolean isVoter(long member) {
    return voters.contains(member);
  }

  /** Whether {@code member} is a learner, which has no vote. */
  public boolean isLearner(long member) {
    return learners.contains(member);
  }
}
