// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Lazy;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.cluster.Survey;
import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.Marks.Mark;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.UnknownCallers;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Looks for signs that the operator's store is not the one that a sole member has. */
final class OtherStores {
  /** Peers call again within this time. */
  private static final Duration REDIAL = Duration.ofSeconds(1);

  /** Callers prove nothing, so they must not be able to stop a store that is in use. */
  private static final Duration PROBATION = Duration.ofMinutes(1);

  private final MemberSettings settings;
  private final Marks marks;
  private final MemberNetwork network;
  private final Lazy<Joiner.Environment> join;

  @Inject
  OtherStores(
      MemberSettings settings, Marks marks, MemberNetwork network, Lazy<Joiner.Environment> join) {
    this.settings = settings;
    this.marks = marks;
    this.network = network;
    this.join = join;
  }

  /** Whether the cluster has never had another member, nor a takeover. */
  static boolean isAlone(Kernel kernel) {
    Membership membership = kernel.members().membership();
    return membership.members().size() == 1 && membership.removed().isEmpty();
  }

  /** Returns the URLs at which the founders in the options respond for another cluster. */
  CompletableFuture<List<String>> askFounders(long clusterId) {
    long electionNanos = Duration.ofMillis(settings.log().electionMillis()).toNanos();
    return Survey.of(network, settings.cluster().contacts(), Survey.timeoutNanos(electionNanos))
        .thenApply(survey ->
            survey.running().entrySet().stream()
                .filter(response -> response.getValue().clusterId() != clusterId)
                .map(response -> response.getKey())
                .toList());
  }

  /**
   * Completes {@code caller} if an unknown member of the same cluster id calls a store that was
   * just founded. The result completes when such members have had time to call.
   */
  CompletableFuture<?> listen(Kernel kernel, CompletableFuture<String> caller) throws IOException {
    if (!(network instanceof UnknownCallers callers) || !marks.has(Mark.FOUNDED)) {
      return CompletableFuture.allOf();
    }
    callers.listen((member, address) -> {
      if (isAlone(kernel)) {
        caller.complete("member %s at %s".formatted(MemberIds.text(member), address));
      }
    });
    after(PROBATION.plus(REDIAL), () -> endProbation(callers, caller));
    // No other machine calls the default URL, and a store that has keys has waited before.
    if (!settings.cluster().advertisesDefault() && kernel.published().state().revision() == 1) {
      CompletableFuture<Boolean> waited = new CompletableFuture<>();
      after(REDIAL, () -> waited.complete(true));
      return CompletableFuture.anyOf(waited, caller);
    }
    return CompletableFuture.allOf();
  }

  private void after(Duration delay, Runnable task) {
    var _ = join.get().scheduler().after(delay.toNanos(), join.get().lane(), task);
  }

  private void endProbation(UnknownCallers callers, CompletableFuture<String> caller) {
    callers.listen((_, _) -> {});
    try {
      if (!caller.isDone()) {
        marks.clear(Mark.FOUNDED);
      }
    } catch (IOException e) {
      join.get().log().warn("cannot remove the file member/FOUNDED", field("error", e.toString()));
    }
  }
}
