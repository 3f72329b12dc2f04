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
            get(client.journal.exchange(new Request(stranger, 1, 0, 0, 0, 1, append("x"))))
                .verdict())
        .isEqualTo(Verdict.OTHER_CLUSTER);
    assertThat(client.read().head().index()).isZero();
  }
}
