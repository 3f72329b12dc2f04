// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** The tests that need only one member, so that an engine without replication gets them too. */
abstract class SoleMemberRules extends ProposalRules {
  @Nested
  @DisplayName("The rules hold for a sole member")
  class SoleMember {
    private final Cluster cluster = clusterOf(1);
    private final Member member = cluster.alone();

    @Test
    @TestsRule(ConsensusRules.C9)
    void statusAgreesWithTheStateMachineAfterEachStart() {
      for (int start = 0; start < 3; start++) {
        member.propose();
        settle();

        ConsensusStatus status = member.consensus().status();
        AppliedPoint point = member.machine().point();
        assertThat(status.leadership()).isEqualTo(member.machine().known());
        assertThat(status.leadership().term()).isPositive().isGreaterThanOrEqualTo(point.term());
        assertThat(status.committedIndex()).isEqualTo(point.index());
        assertThat(status.appliedIndex()).isEqualTo(point.index());
        assertThat(status.configuration().voters()).containsExactly(member.id());
        assertThat(member.consensus().acknowledgedIndex(member.id())).isBetween(0L, point.index());
        assertThat(member.consensus().acknowledgedIndex(9)).isZero();
        if (start > 0) {
          member.machine().barrier();
        }
        restart();
      }
      settle();
      assertThat(Cluster.configurationOf(member).voters()).containsExactly(member.id());
    }

    @Test
    @TestsRule(MetricProbe.P9)
    void metricsAreValid(TestReporter reporter) throws Exception {
      settle();

      MetricProbe.examine(
          member.consensus(),
          reporter,
          () -> {
            member.propose();
            settle();
          });
    }

    @Test
    @TestsRule(ConsensusRules.C9)
    void leadershipCannotGoToAStranger() {
      settle();

      var toItself = member.consensus().transferLeadership(member.id()).toCompletableFuture();
      var toStranger = member.consensus().transferLeadership(9).toCompletableFuture();
      cluster.world().passMillis(2L * Cluster.REQUEST_MILLIS);

      assertThat(toItself).isCompleted();
      assertThat(toStranger).isCompletedExceptionally();
    }

    @Test
    @TestsRule(ConsensusRules.C3)
    void changeAmongCommandsIsAppliedAndReplayed() {
      settle();

      List<Command> commands =
          List.of(member.propose(), member.change(Kind.UPDATE, member.id()), member.propose());
      settle();
      restart();
      settle();

      assertThat(commands).allMatch(Command::isApplied);
      assertThat(cluster.ledger().changes())
          .extracting(ConfigurationChange::kind)
          .containsExactly(Kind.ADD_VOTER, Kind.UPDATE);
      assertThat(member.machine().point().configuration().voters()).containsExactly(member.id());
    }

    /** An engine that replicates also sends these entries to two other members. */
    @Test
    @TestsRule(ConsensusRules.C1)
    void entriesOfAnySizeAndContentAreReplayed(TestReporter reporter) {
      boolean replicates = fixture().capabilities().contains(ConsensusFixture.REPLICATION);
      Cluster real = Cluster.withRealSizes(fixture(), replicates ? 3 : 1);
      Random random = new Random(1);
      assertThat(real.tells(real.leader())).as("a leader among IDs of 64 bits").isTrue();
      for (int length : List.of(128, 256, 4096, 1 << 15, 1 << 16, 3 << 19, 1)) {
        byte[] payload = new byte[length];
        random.nextBytes(payload);
        payload[length - 1] = 0;
        Command command = real.members().getLast().propose(Command.textOf(Bytes.of(payload)));
        assertThat(
                real.converges()
                    && (command.isApplied() || (length > 4096 && command.isDroppedForGood())))
            .as("a command of %d random bytes is applied", length)
            .isTrue();
        if (!command.isApplied()) {
          Remark.CAVEAT.publish(
              reporter, "the fixture's engine refuses commands of " + length + " bytes");
        }
      }
      List<String> before = real.ledger().texts();

      real.members().forEach(Member::cutPower);
      real.members().forEach(Member::start);
      real.world().passMillis(4L * Cluster.REQUEST_MILLIS);

      for (Member each : real.members()) {
        assertThat(each.machine().applied())
            .extracting(String::length)
            .as("the lengths of the commands that are replayed after a power cut")
            .isEqualTo(before.stream().map(String::length).toList());
      }
      assertThat(real.ledger().breaches()).isEmpty();
    }

    @Test
    @TestsRule(ConsensusRules.C3)
    void changeTakesEffectOrIsRefused() {
      settle();

      Command change = member.change(Kind.ADD_LEARNER, 9);
      settle();

      assertThat(change.responses()).isEqualTo(1);
      assertThat(Cluster.configurationOf(member).isLearner(9)).isEqualTo(change.isApplied());
    }

    @Test
    @TestsRule(ConsensusRules.C8)
    void secondChangeStaysOutOfTheLogUntilTheFirstIsApplied() {
      requireOwnLog();
      settle();
      List<VirtualDisk> images = new ArrayList<>();
      member.machine().whenApplied(_ -> images.add(member.disk().copy()));
      Command first = member.change(Kind.UPDATE, member.id());
      member.change(Kind.UPDATE, member.id());
      settle();

      member.startFrom(images.getFirst());
      cluster.world().passMillis(Cluster.REQUEST_MILLIS);

      assertThat(member.machine().applied()).containsExactly(first.text());
    }

    @Test
    @TestsRule(ConsensusRules.C7)
    void readRightAfterAStartSeesEarlierWrites() {
      settle();
      member.machine().barrier();
      Command command = member.propose();
      settle();
      restart();

      long atOnce = member.consensus().tryReadIndex();

      assertThat(atOnce).matches(index -> index == Consensus.NO_INDEX || index >= command.index());
    }

    @Test
    @TestsRule(ConsensusRules.C12)
    void stopCompletesProposalsAndClosesTheLog() throws InterruptedException {
      settle();
      List<Command> pending = propose(member, 10);

      member.stop();
      Command late = member.propose();
      cluster.world().passMillis(Cluster.REQUEST_MILLIS);

      assertThat(pending).allMatch(command -> command.isApplied() != Member.saysStopped(command));
      assertThat(late.drops()).containsExactly(DropReason.STOPPED);
      assertThat(member.disk().openFiles()).as("open files").isZero();
      assertThat(cluster.ledger().breaches()).isEmpty();
    }

    /** The entries that begin a term have no proposal, but C1 holds for them too. */
    @Test
    @TestsRule(ConsensusRules.C1)
    void entriesOfAnIdleMemberSurviveAPowerCut() {
      for (int start = 0; start < 3; start++) {
        settle();
        member.machine().barrier();
        restart();
      }
      Command command = member.propose();
      settle();

      assertThat(command.isApplied()).isTrue();
    }

    @Test
    @TestsRule(ConsensusRules.C1)
    void changeWithoutCommandsIsDurableWhenItIsApplied() {
      requireOwnLog();
      settle();
      List<VirtualDisk> images = new ArrayList<>();
      member.machine().whenApplied(_ -> images.add(member.disk().afterPowerCut()));
      Command change = member.change(Kind.UPDATE, member.id());
      settle();

      member.startFrom(images.getFirst());
      cluster.world().passMillis(Cluster.REQUEST_MILLIS);

      assertThat(member.machine().applied()).containsExactly(change.text());
    }

    @Test
    @TestsRule(ConsensusRules.C11)
    void tornWritesAreNeverApplied() {
      requireOwnLog();
      Random random = new Random(1);
      for (int round = 0; round < 40; round++) {
        member.propose();
        settle();
        List<String> before = cluster.ledger().texts();
        member.disk().failSyncs(true);
        List<String> unsynced =
            texts(Stream.generate(() -> member.propose(random.nextInt(700))).limit(4).toList());
        cluster.world().runUntil(() -> !member.isRunning(), Cluster.REQUEST_MILLIS);

        member.kill();
        member.disk().failSyncs(false);
        member.disk().powerFailed(random);
        member.start();
        settle();

        List<String> applied = member.machine().applied();
        assertThat(applied).hasSizeGreaterThanOrEqualTo(before.size());
        assertThat(Stream.concat(before.stream(), unsynced.stream()))
            .startsWith(applied.toArray(String[]::new));
      }
    }

    @Test
    @TestsRule(ConsensusRules.C1)
    void damagedEntryIsNeverApplied() {
      requireOwnLog();
      Command command = member.propose(40);
      settle();
      member.cutPower();
      for (String path : member.disk().paths()) {
        String content = new String(member.disk().content(path), StandardCharsets.ISO_8859_1);
        member
            .disk()
            .replace(
                path,
                content
                    .replace(command.text(), "?".repeat(40))
                    .getBytes(StandardCharsets.ISO_8859_1));
      }

      try {
        member.start();
        cluster.world().passMillis(Cluster.REQUEST_MILLIS);
      } catch (ConsensusException e) {
        assertThat(e).as("the refusal to start").message().isNotBlank();
      }

      assertThat(member.isRunning() ? member.machine().applied() : List.<String>of())
          .isSubsetOf(command.text());
    }

    private void restart() {
      member.cutPower();
      member.start();
    }

    private void settle() {
      assertThat(cluster.tells(cluster.leader())).as("the state machine knows the leader").isTrue();
      assertThat(cluster.converges()).as("every proposal has a response").isTrue();
      cluster.world().passMillis(Cluster.ELECTION_MILLIS);
      assertThat(cluster.ledger().breaches()).isEmpty();
    }
  }
}
