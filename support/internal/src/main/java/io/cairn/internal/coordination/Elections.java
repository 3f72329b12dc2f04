// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Elections among the clients of the store; a leader proclaims a value that others observe. */
@ThreadSafe
public final class Elections {
  private final StoreService store;
  private final Contenders contenders;

  /** Creates an election service that keeps its keys in {@code store}. */
  public Elections(StoreService store) {
    this.store = store;
    this.contenders = new Contenders(store);
  }

  /**
   * A term of leadership.
   *
   * @param name the name of the election
   * @param key the key that exists as long as the term lasts
   * @param revision the revision at which the key was created
   * @param lease the lease whose expiry ends the term
   */
  public record Term(Bytes name, Bytes key, long revision, long lease) {}

  /** The result of a successful campaign, with the new term of leadership. */
  public record Won(ResponseHeader header, Term term) {}

  /** The leader's key and the value that the leader has proclaimed. */
  public record Leader(ResponseHeader header, KeyValue kv) {}

  /**
   * Waits until the client is the leader.
   *
   * @param lease the candidate's lease, or 0 for a new one-minute lease. If the lease expires, the
   *     client loses its candidacy or its leadership
   * @param value the first value that the leader proclaims
   */
  public CompletionStage<Won> campaign(Caller caller, Bytes name, long lease, Bytes value) {
    return campaign(caller, caller.call(), name, lease, value);
  }

  /**
   * Campaigns for leadership, and gives up when the call {@code wait} ends. Normally a campaign
   * gives up when the caller's own call ends, but that never happens for {@link Caller#LOCAL}. If
   * the election has no leader, the caller wins even if {@code wait} has already ended.
   */
  public CompletionStage<Won> campaign(
      Caller caller, Caller.Call wait, Bytes name, long lease, Bytes value) {
    return contenders
        .contend(caller, wait, name, lease, value, "election: not leader")
        .thenApply(place -> {
          KeyValue own = place.own();
          return new Won(
              place.header(), new Term(name, own.key(), own.createRevision(), own.lease()));
        });
  }

  /** Replaces the leader's value. */
  public CompletionStage<TxnResult> proclaim(Caller caller, @Nullable Term term, Bytes value) {
    if (term == null) {
      return termMissing();
    }
    PutRequest put = new PutRequest(term.key(), value, term.lease(), false, false, false);
    return store
        .kv()
        .txn(caller, new TxnRequest(during(term), List.of(put), List.of()))
        .thenApply(done -> {
          if (!done.succeeded()) {
            throw new CoordinationException("election: not leader");
          }
          return done;
        });
  }

  /** Gives up leadership. This has no effect if the term has already ended. */
  public CompletionStage<TxnResult> resign(Caller caller, @Nullable Term term) {
    return term == null ? termMissing() : contenders.release(caller, term.key(), during(term));
  }

  private static List<Compare> during(Term term) {
    return List.of(Contenders.createdAt(term.key(), term.revision()));
  }

  private static <T> CompletionStage<T> termMissing() {
    return CompletableFuture.failedFuture(
        new CoordinationException("\"leader\" field must be provided"));
  }

  /** Looks up the current leader of the named election. */
  public CompletionStage<Leader> leader(Caller caller, Bytes name) {
    return store
        .kv()
        .range(caller, Contenders.oldest(Contenders.keys(name)))
        .thenApply(found -> {
          if (found.kvs().isEmpty()) {
            throw new CoordinationException("election: no leader");
          }
          return new Leader(found.header(), KeyValueFormat.decode(found.kvs().getFirst()));
        });
  }

  /** Observes the current leader and all later leaders, including each value that they proclaim. */
  public LeaderChanges observe(Caller caller, Bytes name) {
    return new LeaderChanges(store, WaitingCall.wrap(caller, null), Contenders.keys(name));
  }
}
