// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.RemoteStore;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A transaction that is ready to be committed. Immutable, so it can be committed repeatedly.
 *
 * <pre>{@code
 * Transaction.Result result =
 *     cairn.when(key("owner").isAbsent()).then(put("owner", "ann")).otherwise(get("owner")).commit();
 * }</pre>
 */
public sealed class Transaction {
  private final When when;
  private final List<Op> success;
  private final List<Op> failure;

  private Transaction(When when, List<Op> success, List<Op> failure) {
    this.when = when;
    this.success = success;
    this.failure = failure;
  }

  /** Evaluates the conditions and executes one branch, atomically. */
  public final Result commit() {
    TxnRequest request =
        new TxnRequest(
            when.conditions.stream().map(Condition::compare).toList(),
            success.stream().map(op -> op.operationIn(when.session.namespace())).toList(),
            failure.stream().map(op -> op.operationIn(when.session.namespace())).toList());
    Function<StoreService, CompletionStage<TxnResult>> send = store -> when.session.txn(request);
    TxnResult result =
        RemoteStore.isReadOnly(request)
            ? when.session.read(this::action, send)
            : when.session.write(this::action, send);
    return new Result(when.session.namespace(), result, result.succeeded() ? success : failure);
  }

  private String action() {
    List<Keys> keys =
        Stream.concat(success.stream(), failure.stream()).map(Op::keys).distinct().toList();
    return "commit the transaction"
        + (keys.isEmpty() ? "" : " on " + keys.getFirst())
        + (keys.size() > 1 ? " and other keys" : "");
  }

  /** The conditions of a transaction. */
  public static final class When {
    private final Session session;
    private final List<Condition> conditions;

    When(Session session, List<Condition> conditions) {
      this.session = session;
      this.conditions = conditions;
    }

    /** Sets the operations that are executed, in order, if all conditions hold. */
    public Then then(Op... operations) {
      return new Then(this, List.of(operations));
    }
  }

  /**
   * A transaction without an {@link #otherwise} branch. If a condition fails, the transaction does
   * nothing.
   */
  public static final class Then extends Transaction {
    private Then(When when, List<Op> success) {
      super(when, success, List.of());
    }

    /** Returns a transaction that executes {@code operations} if a condition fails. */
    public Transaction otherwise(Op... operations) {
      return new Transaction(super.when, super.success, List.of(operations));
    }
  }

  /** The result of a committed transaction. */
  public static final class Result {
    private final Namespace namespace;
    private final TxnResult result;
    private final List<Op> executed;

    private Result(Namespace namespace, TxnResult result, List<Op> executed) {
      this.namespace = namespace;
      this.result = result;
      this.executed = executed;
    }

    /** Whether all conditions held. */
    public boolean succeeded() {
      return result.succeeded();
    }

    /** The revision of the store after the transaction. */
    public long revision() {
      return result.header().revision();
    }

    /** The number of keys that the transaction deleted. */
    public long deleted() {
      return result.results().stream()
          .mapToLong(each -> each instanceof DeleteResult deletion ? deletion.deleted() : 0)
          .sum();
    }

    /** All entries that the transaction read, in the order of its operations. */
    public List<Entry> entries() {
      return result.results().stream().flatMap(this::entriesOf).toList();
    }

    /**
     * Returns the entry found by the transaction's last read of {@code key}.
     *
     * @throws IllegalArgumentException if the executed branch did not read the key
     */
    public Optional<Entry> get(String key) {
      Bytes wanted = Utf8.encode(key);
      for (int i = executed.size() - 1; i >= 0; i--) {
        if (executed.get(i).operation() instanceof RangeRequest read
            && read.range().contains(wanted)) {
          return entriesOf(result.results().get(i))
              .filter(entry -> entry.rawKey().equals(wanted))
              .findFirst();
        }
      }
      throw new IllegalArgumentException(
          "the transaction executed its '%s' branch, which does not read '%s'"
              .formatted(succeeded() ? "then" : "otherwise", wanted));
    }

    private Stream<Entry> entriesOf(OperationResult result) {
      return result instanceof RangeResult read
          ? read.kvs().stream().map(namespace::decode)
          : Stream.empty();
    }
  }
}
