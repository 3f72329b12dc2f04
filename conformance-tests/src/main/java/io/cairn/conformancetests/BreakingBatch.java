// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.Mutation;
import java.util.AbstractList;
import java.util.List;

/**
 * A batch that throws or blocks while the engine reads it. This is the only engine-independent way
 * to interrupt a commit or make it fail.
 */
final class BreakingBatch extends AbstractList<Mutation> {
  /** The exception that a {@link BreakingBatch} throws to make a commit fail. */
  static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final List<Mutation> mutations;
  private final Runnable atLast;

  private BreakingBatch(List<Mutation> mutations, Runnable atLast) {
    this.mutations = mutations;
    this.atLast = atLast;
  }

  /** Returns a batch that throws {@link Broken} when its last mutation is read. */
  static List<Mutation> thatThrows(Mutation... mutations) {
    return new BreakingBatch(
        List.of(mutations),
        () -> {
          throw new Broken();
        });
  }

  /** Returns a batch that runs {@code atLast} before yielding its last mutation. */
  static List<Mutation> thatRuns(Runnable atLast, Mutation... mutations) {
    return new BreakingBatch(List.of(mutations), atLast);
  }

  @Override
  public Mutation get(int index) {
    if (index == mutations.size() - 1) {
      atLast.run();
    }
    return mutations.get(index);
  }

  @Override
  public int size() {
    return mutations.size();
  }
}
