// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.fakes.HandPlayedNetwork;
import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualTime;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One member of three; the test plays the other two. Time advances only where a test says so. */
final class RaftLoopTest {
  private static final int ELECTION_MILLIS = 1000;
  private static final long TERM = 2;

  /** The index of the last bootstrap entry. There is one such entry for each founder. */
  private static final long FOUNDED = 3;

  private final VirtualDisk disk = new VirtualDisk();
  private final VirtualTime lanes = new VirtualTime();
  private final HandPlayedNetwork network = new HandPlayedNetwork(1);
  private final RaftConsensus consensus = member();

  private RaftConsensus member() {
    ConsensusOptions options =
        new ConsensusOptions(
            7,
            1,
            1,
            1,
            LongStream.rangeClosed(1, FOUNDED)
                .mapToObj(id -> new ConfigurationChange(Kind.ADD_VOTER, id, Bytes.EMPTY))
                .toList(),
            100,
            ELECTION_MILLIS,
            false,
            7000,
            1 << 20,
            100,
            0,
            false,
            true);
    return OneMember.of(options, disk, lanes, network);
  }

  private void hears(Message message) {
    network.say(message);
    lanes.run();
  }

  private void acknowledged(long index) {
    hears(new Message.AppendAccepted(network.from(2, TERM), index));
  }

  private Command propose(String text) {
    Command command = new Command(text);
    consensus.propose(command);
    lanes.run();
    return command;
  }

  /** Makes the member the leader and commits all entries that it has. */
  private void lead() {
    consensus.start(new TestMachine(disk, AppliedPoint.ZERO));
    lanes.passMillis(ELECTION_MILLIS);
    hears(new Message.VoteResponse(network.from(2, TERM), false, true));
    acknowledged(FOUNDED + 1);
    assertThat(consensus.status().leadership().self()).isTrue();
  }

  /** The proposed commands that member 2 was sent. */
  private List<String> sent() {
    return network.sentTo(2).stream()
        .filter(Message.AppendRequest.class::isInstance)
        .flatMap(message -> ((Message.AppendRequest) message).entries().stream())
        .map(Entry::payload)
        .filter(payload -> !payload.isEmpty())
        .map(Bytes::toUtf8)
        .toList();
  }

  @Test
  void waitingBatchIsProposedWhenEarlierOneCommits() {
    lead();
    propose("first");
    propose("second");
    propose("third");
    Command last = propose("last");
    List<String> before = sent();

    acknowledged(FOUNDED + 2);

    assertThat(before).containsExactly("first", "second", "third");
    assertThat(sent()).containsExactly("first", "second", "third", "last");
    assertThat(last.appliedAt).isZero();
  }

  @Test
  void batchIsProposedAfterOneTick() {
    lead();
    propose("first");
    propose("second");
    propose("third");
    propose("last");

    lanes.passMillis(100);

    assertThat(sent()).startsWith("first", "second", "third", "last");
  }
}
