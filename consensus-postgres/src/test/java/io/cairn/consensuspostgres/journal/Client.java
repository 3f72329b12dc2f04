// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;

/** One process of a member, as a journal sees it. */
public final class Client {
  /** The cluster of all clients. */
  public static final long CLUSTER = 7;

  private static final AtomicLong RUNS = new AtomicLong();

  public final Journal journal;
  public final Request.Sender sender;
  private long sequence;

  /** The first process of {@code member}. */
  public Client(Journal journal, long member) {
    this(journal, member, 1);
  }

  /** The process of {@code member} with the given number of starts. */
  public Client(Journal journal, long member, long boot) {
    this.journal = journal;
    this.sender = new Request.Sender(CLUSTER, member, boot, RUNS.incrementAndGet());
  }

  /** The next request of a process that has seen nothing. */
  public Request request(Request.@Nullable Append append) {
    return new Request(sender, ++sequence, 0, 0, 0, 1 << 20, append, false);
  }

  /** The next request of a process that holds the log up to {@code seen}. */
  public Request request(Head seen, Request.@Nullable Append append) {
    return new Request(
        sender, ++sequence, seen.epoch(), seen.index(), seen.index(), 1 << 20, append, false);
  }

  public CompletionStage<Response> send(Request.@Nullable Append append) {
    return journal.exchange(request(append));
  }

  /** Appends a batch of one entry, and returns the new head. */
  public Head write(String text) {
    return get(send(append(text))).head();
  }

  public Response read() {
    return get(send(null));
  }

  public Response readAfter(Head seen) {
    return get(journal.exchange(request(seen, null)));
  }

  /** An exchange of a starting process, whose directory holds the log up to {@code seen}. */
  public Response start(@Nullable Head seen, Request.@Nullable Append mark) {
    long epoch = seen == null ? 0 : seen.epoch();
    long index = seen == null ? 0 : seen.index();
    return get(
        journal.exchange(
            new Request(sender, ++sequence, epoch, index, index, 1 << 20, mark, true)));
  }

  /** Whether a starting process without a directory finds the journal in doubt. */
  public boolean findsDoubt() {
    return start(null, null).head().isInDoubt();
  }

  /** Stores a snapshot of one chunk that covers the log up to {@code head}. */
  public void storeSnapshot(long id, Head head, String text) {
    get(journal.beginSnapshot(id));
    get(journal.writeChunk(id, 0, Bytes.utf8(text)));
    get(
        journal.completeSnapshot(
            new StoredSnapshot(id, head.index(), 1, text.length()), head.epoch()));
  }

  public static CompletionStage<Long> createIn(Journal journal) {
    return journal.create(CLUSTER, 0, 1, 1);
  }

  public static Request.Append append(String text) {
    return new Request.Append(1, Bytes.utf8(text), false, 0, 0);
  }

  public static List<String> texts(Response response) {
    return response.batches().stream().map(batch -> batch.data().toUtf8()).toList();
  }

  public static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Asserts that a call fails with a {@link JournalException}. */
  public static AbstractThrowableAssert<?, ?> failure(CompletionStage<?> stage) {
    return assertThatThrownBy(() -> get(stage)).cause().isInstanceOf(JournalException.class);
  }
}
