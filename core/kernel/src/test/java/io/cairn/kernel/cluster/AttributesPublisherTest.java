// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests what a member logs before and after it has found its cluster. */
final class AttributesPublisherTest implements Proposer, EventLog {
  private final VirtualTime time = new VirtualTime();
  private final List<String> lines = new ArrayList<>();
  private boolean knowsCluster = true;
  private int proposals;
  private boolean responds = true;
  private @Nullable Reason refusal = new Reason.DeadlineExceeded();

  private final AttributesPublisher attributesPublisher =
      new AttributesPublisher(
          new Command.MemberAttributes(
              0xa1, "m1", List.of("http://127.0.0.1:2379", "http://c:2379"), "3.7.1", 1),
          () -> CompletableFuture.completedFuture(List.of()),
          this,
          CompletableFuture::allOf,
          new TaskGroup(time, time.lane("background")),
          this,
          () -> knowsCluster,
          () -> knowsCluster ? List.of("m2=http://127.0.0.1:22380") : List.of());

  @Test
  void memberWithoutMajorityLogsUnreachableMembersAndRetries() {
    CompletableFuture<Void> published = attributesPublisher.start();
    time.run();

    assertThat(lines)
        .containsExactly(
            "failed to publish local member to cluster through raft"
                + " local-member-id=a1"
                + " local-member-attributes={Name:m1 ClientURLs:[http://127.0.0.1:2379"
                + " http://c:2379]}"
                + " error=no majority of the voting members accepted it in time; retrying. "
                + Takeover.ADVICE
                + " unreachable-members=[m2=http://127.0.0.1:22380]");
    refusal = null;
    time.passMillis(1_000);
    assertThat(proposals).isEqualTo(2);
    assertThat(published).isCompleted();
    assertThat(lines.getLast())
        .isEqualTo(
            "published local member to cluster through raft local-member-id=a1"
                + " local-member-attributes={Name:m1 ClientURLs:[http://127.0.0.1:2379"
                + " http://c:2379]}");
  }

  /** This case occurs when a member is removed before its first contact with the cluster. */
  @Test
  void memberThatNoLeaderHasContactedSaysSo() {
    knowsCluster = false;

    var _ = attributesPublisher.start();
    time.run();

    assertThat(lines)
        .singleElement()
        .asString()
        .contains("has no cluster configuration", "move its data directory aside", "repairs");
  }

  @Test
  void proposalThatASnapshotOvertakesIsRepeatedAtOnce() {
    responds = false;
    CompletableFuture<Void> published = attributesPublisher.start();
    time.run();

    responds = true;
    refusal = null;
    attributesPublisher.snapshotInstalled();
    time.run();

    assertThat(published).isCompleted();
  }

  @Test
  void snapshotsBeforeTheStartAndAfterTheSuccessProposeNothing() {
    refusal = null;

    attributesPublisher.snapshotInstalled();
    time.run();
    assertThat(proposals).isZero();

    var _ = attributesPublisher.start();
    time.run();
    attributesPublisher.snapshotInstalled();
    time.run();
    assertThat(proposals).isEqualTo(1);
  }

  @Test
  void stoppedMemberDoesNotRetry() {
    refusal = new Reason.Stopped();

    CompletableFuture<Void> published = attributesPublisher.start();
    time.passMillis(10_000);

    assertThat(published).isCompletedExceptionally();
    assertThat(proposals).isEqualTo(1);
  }

  @Override
  public <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room) {
    proposals++;
    if (!responds) {
      return new CompletableFuture<>();
    }
    Reason why = refusal;
    if (why != null) {
      return CompletableFuture.failedFuture(new StoreException(why));
    }
    CompletableFuture<R> answer = new CompletableFuture<>();
    answer.complete(null);
    return answer;
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> answer) {
    throw new UnsupportedOperationException("announcing changes no configuration");
  }

  @Override
  public boolean writes(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    StringBuilder line = new StringBuilder(message);
    Arrays.stream(fields)
        .forEach(field -> line.append(" ").append(field.name()).append("=").append(field.value()));
    lines.add(line.toString());
  }
}
