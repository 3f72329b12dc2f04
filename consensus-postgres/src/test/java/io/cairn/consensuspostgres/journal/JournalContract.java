// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import static io.cairn.consensuspostgres.journal.Client.CLUSTER;
import static io.cairn.consensuspostgres.journal.Client.append;
import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.failure;
import static io.cairn.consensuspostgres.journal.Client.get;
import static io.cairn.consensuspostgres.journal.Client.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Response.Verdict;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The rules of a journal. They hold for PostgreSQL, and for the model that the simulator runs. */
public abstract class JournalContract {
  /** Opens a connection to this test's journal, which does not exist at first. */
  protected abstract Journal connect();

  /** Copies the journal as it is now, and opens a connection to the copy. */
  protected abstract Journal connectToCopy() throws Exception;

  /** Connects a member, and creates the journal if necessary. */
  protected final Client client(long member) {
    Journal journal = connect();
    get(createIn(journal));
    return new Client(journal, member);
  }

  @Test
  void concurrentAppendsHaveNoGaps() {
    List<Client> clients = List.of(client(1), client(2), client(3));

    for (int round = 0; round < 20; round++) {
      var sent = clients.stream().map(client -> client.send(append("x"))).toList();
      sent.forEach(Client::get);
    }

    assertThat(clients.getFirst().read().batches())
        .extracting(Response.Batch::first)
        .isEqualTo(LongStream.rangeClosed(1, 60).boxed().toList());
  }

  @Test
  void lateAppendIsFencedAndCommittedOneHasAReceipt() {
    Client client = client(1);
    Request committed = client.request(append("committed"));
    get(client.journal.exchange(committed));
    Request late = client.request(append("late"));

    Response fence = client.read();
    Response refused = get(client.journal.exchange(late));

    assertThat(fence.receipt()).isEqualTo(new Response.Receipt(committed.sequence(), 1, 1));
    assertThat(refused.verdict()).isEqualTo(Verdict.FENCED);
    assertThat(texts(client.read())).containsExactly("committed");
  }

  @Test
  void copyOfADataDirectoryIsFenced() {
    var _ = client(1).read();

    assertThat(client(1).read().verdict()).isEqualTo(Verdict.FENCED);
  }

  @Test
  void oneCampaignWinsATerm() {
    get(client(1).send(new Request.Append(1, Bytes.utf8("first"), false, 1, 1)));

    Head head =
        get(client(2).send(new Request.Append(1, Bytes.utf8("second"), false, 1, 2))).head();

    assertThat(List.of(head.term(), head.leader(), head.index())).containsExactly(2L, 1L, 1L);
  }

  @Test
  void logIsDroppedOnlyBelowACompleteSnapshot() {
    Client client = client(1);
    Journal journal = client.journal;
    Head old = client.write("old");
    long epoch = old.epoch();
    get(journal.rotate());
    get(client.send(append("new")));
    get(journal.beginSnapshot(5));
    get(journal.writeChunk(5, 0, Bytes.utf8("state")));

    get(journal.trim());
    assertThat(texts(client.read())).containsExactly("old", "new");
    failure(journal.completeSnapshot(new StoredSnapshot(5, 1, 2, 5), epoch));
    failure(journal.completeSnapshot(new StoredSnapshot(5, 1, 1, 5), epoch + 1));
    get(journal.completeSnapshot(new StoredSnapshot(5, 1, 1, 5), epoch));
    get(journal.trim());

    assertThat(client.read().head().start()).isEqualTo(1);
    assertThat(get(journal.readChunk(5, 0)).toUtf8()).isEqualTo("state");
    assertThat(texts(client.readAfter(old))).containsExactly("new");
  }

  @Test
  void memberOfAnotherClusterChangesNothing() {
    Client client = client(1);

    assertThat(get(client.journal.create(CLUSTER + 1, 0, 1, 1))).isEqualTo(CLUSTER);
    Request.Sender stranger = new Request.Sender(CLUSTER + 1, 2, 1, 1);
    assertThat(
            get(client.journal.exchange(new Request(stranger, 1, 0, 0, 0, 1, append("x"), false)))
                .verdict())
        .isEqualTo(Verdict.OTHER_CLUSTER);
    assertThat(client.read().head().index()).isZero();
  }

  @Test
  void journalExistsOnceItIsCreatedAndBeginsAtTheGivenIndex() {
    Journal journal = connect();
    assertThat(get(journal.findCluster())).isEmpty();
    failure(new Client(journal, 1).send(null));

    get(journal.create(CLUSTER, 40, 3, 9));

    assertThat(get(journal.findCluster())).hasValue(CLUSTER);
    assertThat(new Client(journal, 1).read().head())
        .extracting(Head::index, Head::start, Head::term, Head::branch, Head::isComplete)
        .containsExactly(40L, 40L, 3L, 0L, false);
  }

  @Test
  void onlyTheFirstFounderAppends() {
    get(client(1).send(new Request.Append(2, Bytes.utf8("first"), true, 0, 0)));

    Response second = get(client(2).send(new Request.Append(1, Bytes.utf8("second"), true, 0, 0)));

    assertThat(second.head().index()).isEqualTo(2);
    assertThat(second.receipt()).isEqualTo(Response.Receipt.NONE);
  }

  @Test
  void responseEndsWithTheBatchThatReachesTheLimit() {
    Client client = client(1);
    List.of("a", "b", "c").forEach(text -> client.write(text.repeat(1000)));

    Response response =
        get(client.journal.exchange(new Request(client.sender, 9, 0, 0, 0, 1500, null, false)));

    assertThat(response.batches()).extracting(Response.Batch::first).containsExactly(1L, 2L);
  }

  @Test
  void restartFencesTheFormerProcessAndForgetsItsReceipt() {
    Client former = client(1);
    Head head = former.write("old");
    Client restarted = new Client(connect(), 1, 2);

    Response first = restarted.readAfter(head);

    assertThat(first.receipt().sequence()).isZero();
    assertThat(first.members())
        .extracting(Response.Presence::run)
        .containsExactly(restarted.sender.run());
    assertThat(former.read().verdict()).isEqualTo(Verdict.FENCED);
  }

  @Test
  void distrustedSnapshotKeepsTheLogUntilItIsReplaced() {
    Client client = client(1);
    Journal journal = client.journal;
    get(journal.distrustSnapshot());
    Head head = client.write("old");
    assertThat(head.isSnapshotDistrusted()).isFalse();
    get(journal.rotate());
    client.storeSnapshot(5, head, "wrong");
    get(journal.beginSnapshot(6));

    get(journal.distrustSnapshot());

    failure(journal.writeChunk(6, 0, Bytes.utf8("wrong too")));
    get(journal.trim());
    assertThat(client.read().head())
        .extracting(Head::isSnapshotDistrusted, Head::start)
        .containsExactly(true, 0L);
    client.storeSnapshot(7, head, "right");
    get(journal.trim());
    assertThat(client.read().head())
        .extracting(Head::isSnapshotDistrusted, Head::start)
        .containsExactly(false, 1L);
  }

  @Test
  void copyHasItsOwnBranchAndNoCallOnItChangesTheOriginal() throws Exception {
    Client original = client(1);
    Head before = original.write("shared");
    Client drill = new Client(connectToCopy(), 2);

    Head copied = drill.write("drill");
    get(drill.journal.rotate());
    drill.storeSnapshot(5, copied, "state");
    get(drill.journal.trim());
    get(drill.journal.distrustSnapshot());

    assertThat(copied.branch()).isNotEqualTo(before.branch());
    assertThat(drill.read().head().start()).isEqualTo(2);
    assertThat(original.read().head()).isEqualTo(before);
    assertThat(texts(original.read())).containsExactly("shared");
  }

  @Test
  void runningMemberThatFollowsTheJournalKeepsTheBranch() throws Exception {
    Client client = client(1);
    Head before = client.write("shared");

    Response after = get(connectToCopy().exchange(client.request(before, null)));

    assertThat(after.verdict()).isEqualTo(Verdict.ACCEPTED);
    assertThat(after.head().epoch()).isNotEqualTo(before.epoch());
    assertThat(after.head().branch()).isEqualTo(before.branch());
  }

  @Test
  void lossOfCommitsIsDetectedAndBeginsABranch() throws Exception {
    Client client = client(1);
    var _ = client.write("shared");
    Journal restored = connectToCopy();
    Head lost = client.write("lost");

    Response refusal = get(restored.exchange(client.request(lost, append("x"))));

    assertThat(refusal.verdict()).isEqualTo(Verdict.LOST);
    assertThat(refusal.head().index()).isEqualTo(1);
    assertThat(refusal.head().branch()).isNotEqualTo(lost.branch());
  }

  @Test
  void restoreIsMarkedOnce() throws Exception {
    var _ = client(1).write("shared");
    Journal restored = connectToCopy();
    Client first = new Client(restored, 2);
    Client second = new Client(restored, 3);
    assertThat(first.findsDoubt()).isTrue();
    assertThat(second.findsDoubt()).isTrue();

    assertThat(first.start(null, append("first")).head().isInDoubt()).isFalse();
    var _ = second.start(null, append("second"));

    assertThat(texts(second.read())).containsExactly("shared", "first");
    assertThat(client(4).findsDoubt()).as("the original").isFalse();
  }

  @Test
  void runningMemberEndsTheDoubtEvenIfANewOneComesFirst() throws Exception {
    Client running = client(1);
    Head before = running.write("shared");
    Journal moved = connectToCopy();
    Client starting = new Client(moved, 2);
    assertThat(starting.findsDoubt()).isTrue();

    get(moved.exchange(running.request(before, null)));

    assertThat(starting.findsDoubt()).isFalse();
  }

  @Test
  void restartedMemberVouchesUnlessAnotherHasProvenALoss() throws Exception {
    var _ = client(2).read();
    Head shared = client(1).write("shared");
    Journal moved = connectToCopy();
    Head lost = client(3).write("lost");

    assertThat(new Client(moved, 1, 2).start(shared, null).head().isInDoubt()).isFalse();
    assertThat(new Client(moved, 3, 2).start(lost, null).verdict()).isEqualTo(Verdict.LOST);

    assertThat(new Client(moved, 2, 2).start(shared, null).head().isInDoubt()).isTrue();
  }

  @Test
  void directoryThatHasRunOnACopyCannotFenceTheOriginal() throws Exception {
    Client original = client(1);
    Head shared = original.write("shared");
    Head copied = new Client(connectToCopy(), 1, 2).readAfter(shared).head();

    Response stray = new Client(connect(), 1, 3).readAfter(copied);

    assertThat(copied.branch()).isNotEqualTo(shared.branch());
    assertThat(stray.verdict()).isEqualTo(Verdict.LOST);
    assertThat(client(2).findsDoubt()).isFalse();
    assertThat(original.read().verdict()).isEqualTo(Verdict.ACCEPTED);
  }
}
