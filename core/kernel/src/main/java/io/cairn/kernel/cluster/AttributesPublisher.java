// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.VersionLabels;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this member's name, client URLs and version to the cluster, through the log. Retries
 * until the entry has been applied.
 */
@OnLane("background")
public final class AttributesPublisher {
  /**
   * The delay before a retry. It is short, because a failed proposal has usually waited for the
   * request timeout already.
   */
  private static final long RETRY_NANOS = 500_000_000;

  private final Command.MemberAttributes attributes;
  private final Supplier<CompletableFuture<List<String>>> labels;
  private final Proposer proposer;
  private final Supplier<CompletableFuture<Void>> afterwards;
  private final TaskGroup tasks;
  private final EventLog log;
  private final BooleanSupplier knowsCluster;
  private final Supplier<List<String>> unreached;
  private final CompletableFuture<Void> published = new CompletableFuture<>();

  /** The sequence number of the latest attempt to publish, or 0 before the first attempt. */
  private long attempt;

  /**
   * Creates a publisher.
   *
   * @param labels finds, for each attempt, the labels to append to the version
   * @param afterwards completes an attempt, when this member has applied all earlier entries
   * @param knowsCluster whether this member knows the cluster's membership; used only in log
   *     messages
   * @param unreached describes the members that cannot be reached; used only in log messages
   */
  public AttributesPublisher(
      Command.MemberAttributes attributes,
      Supplier<CompletableFuture<List<String>>> labels,
      Proposer proposer,
      Supplier<CompletableFuture<Void>> afterwards,
      TaskGroup tasks,
      EventLog log,
      BooleanSupplier knowsCluster,
      Supplier<List<String>> unreached) {
    this.attributes = attributes;
    this.labels = labels;
    this.proposer = proposer;
    this.afterwards = afterwards;
    this.tasks = tasks;
    this.log = log;
    this.knowsCluster = knowsCluster;
    this.unreached = unreached;
  }

  /**
   * Starts publishing.
   *
   * @return a future that completes when the cluster has applied the attributes. Completion proves
   *     that this member can serve requests
   */
  @OnLane("any")
  public CompletableFuture<Void> start() {
    tasks.execute(this::publish);
    return published;
  }

  /**
   * Proposes the attributes again after a snapshot has been installed. The snapshot may already
   * include the pending proposal's entry. This member would then never apply the entry, and would
   * wait until the proposal timed out.
   */
  @OnLane("any")
  public void snapshotInstalled() {
    tasks.execute(() -> {
      if (attempt > 0) {
        publish();
      }
    });
  }

  private void publish() {
    if (published.isDone()) {
      return;
    }
    long number = ++attempt;
    tasks.whenDone(
        labels
            .get()
            .thenCompose(found -> proposer.propose(labelled(found)))
            .thenCompose(_ -> afterwards.get()),
        (_, failure) -> ended(number, failure));
  }

  private Command.MemberAttributes labelled(List<String> found) {
    return new Command.MemberAttributes(
        attributes.memberId(),
        attributes.name(),
        attributes.clientUrls(),
        VersionLabels.append(attributes.version(), found),
        attributes.featureLevel());
  }

  private void ended(long number, @Nullable Throwable failure) {
    if (published.isDone()) {
      return;
    }
    if (failure == null) {
      log.info(
          "published local member to cluster through raft",
          field("local-member-id", MemberIds.text(attributes.memberId())),
          field("local-member-attributes", attributesAsText()));
      published.complete(null);
    } else if (isOver(failure)) {
      published.completeExceptionally(failure);
    } else {
      log.warn(
          "failed to publish local member to cluster through raft",
          field("local-member-id", MemberIds.text(attributes.memberId())),
          field("local-member-attributes", attributesAsText()),
          field("error", describe(failure)),
          field("unreachable-members", unreached.get()));
      tasks.after(RETRY_NANOS, () -> retry(number));
    }
  }

  /** Repeats a failed proposal, unless a newer proposal has replaced it. */
  private void retry(long failed) {
    if (failed == attempt) {
      publish();
    }
  }

  private String attributesAsText() {
    return "{Name:%s ClientURLs:[%s]}"
        .formatted(attributes.name(), String.join(" ", attributes.clientUrls()));
  }

  private String describe(Throwable failure) {
    boolean isLate =
        failure instanceof StoreException refusal
            && (refusal.reason() instanceof Reason.DeadlineExceeded
                || refusal.reason() instanceof Reason.TimedOut);
    if (!isLate) {
      return failure.toString();
    }
    return knowsCluster.getAsBoolean()
        ? "no majority of the voting members accepted it in time; retrying. " + Takeover.ADVICE
        : "this member has no cluster configuration yet; retrying. That is normal while it receives"
            + " a snapshot. If it is not in the member list, move its data directory aside, and"
            + " start it with an empty one. Delete nothing yet: during a rejoin, its former data is"
            + " in 'repairs' there";
  }

  /**
   * Whether the failure means that this member has stopped, so that retrying is useless. Removal
   * from the cluster needs no separate check, because {@link RemovalDetector} stops a removed
   * member.
   */
  private static boolean isOver(Throwable failure) {
    return failure instanceof StoreException refusal && refusal.reason() instanceof Reason.Stopped;
  }
}
