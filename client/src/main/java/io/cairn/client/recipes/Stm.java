// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Condition;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Op;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.client.Query;
import io.cairn.spi.store.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Software transactional memory: a function reads and writes several keys as one serializable
 * transaction.
 *
 * <pre>{@code
 * Stm.run(cairn, stm -> stm.put("copy", stm.get("original").orElseThrow()));
 * }</pre>
 *
 * <p>The function reads the store at one revision, and sees its own writes. They are committed if
 * no key that it has read has changed. Otherwise, or if that revision is compacted, the function is
 * called again, so it must be free of side effects. If it throws, nothing is written. After an
 * {@link OutcomeUnknownException}, all writes take effect or none, and the function is not called
 * again.
 *
 * <p>By default, a store allows 128 keys to be read and 128 to be written. An instance belongs to
 * one call of the function.
 */
public final class Stm {
  private static final Pauses AFTER_CONFLICTS =
      new Pauses(Duration.ofMillis(1), Duration.ofSeconds(1));

  private final CairnClient cairn;
  private final Map<String, Optional<byte[]>> values = new HashMap<>();
  private final List<Condition> reads = new ArrayList<>();
  private final Map<String, Op> writes = new LinkedHashMap<>();
  private final List<Op> included = new ArrayList<>();
  private long revision;
  private boolean isCompacted;

  private record Committed<T extends @Nullable Object>(T result) {}

  private Stm(CairnClient cairn) {
    this.cairn = cairn;
  }

  /** Runs {@code function} as a transaction. */
  public static void run(CairnClient cairn, Consumer<Stm> function) {
    var unused = call(cairn, returningTrue(function));
  }

  /** Runs {@code function} as a transaction, and returns the result of its last call. */
  public static <T extends @Nullable Object> T call(CairnClient cairn, Function<Stm, T> function) {
    return repeat(cairn, null, function).orElseThrow().result();
  }

  /**
   * Runs {@code function} as a transaction that also depends on {@code condition}, such as that a
   * lock is still held. Returns false, and writes nothing, if the condition is false.
   */
  public static boolean runIf(CairnClient cairn, Condition condition, Consumer<Stm> function) {
    return repeat(cairn, condition, returningTrue(function)).isPresent();
  }

  /**
   * Reads a key.
   *
   * @throws IllegalStateException if the value is not valid UTF-8
   */
  public Optional<String> get(String key) {
    return getBytes(key)
        .map(value -> {
          String text = new String(value, UTF_8);
          if (!Arrays.equals(text.getBytes(UTF_8), value)) {
            throw new IllegalStateException(
                "the value of '" + key + "' is not valid UTF-8; use getBytes");
          }
          return text;
        });
  }

  /** Reads a binary value. */
  public Optional<byte[]> getBytes(String key) {
    return values.computeIfAbsent(key, this::read).map(byte[]::clone);
  }

  /** Sets a key, and detaches it from any lease. */
  public void put(String key, String value) {
    writes.put(key, Op.put(key, value));
    values.put(key, Optional.of(value.getBytes(UTF_8)));
  }

  /** Sets a key to a binary value. */
  public void put(String key, byte[] value) {
    writes.put(key, Op.put(key, value));
    values.put(key, Optional.of(value.clone()));
  }

  /** Deletes a key. */
  public void delete(String key) {
    writes.put(key, Op.delete(key));
    values.put(key, Optional.empty());
  }

  /** Commits an operation too, such as {@link WorkQueue#adding}. Reads do not see its effect. */
  public void include(Op operation) {
    included.add(operation);
  }

  /**
   * Makes the commit fail unless {@code owner}, which has {@code key}, is in the same namespace.
   */
  void requireNamespaceOf(CairnClient owner, String key) {
    if (!owner.equals(cairn)) {
      include(owner.bind(Op.get(key)));
    }
  }

  private static Function<Stm, Boolean> returningTrue(Consumer<Stm> function) {
    return stm -> {
      function.accept(stm);
      return true;
    };
  }

  private static <T extends @Nullable Object> Optional<Committed<T>> repeat(
      CairnClient cairn, @Nullable Condition condition, Function<Stm, T> function) {
    for (int conflicts = 0; ; conflicts++) {
      Stm stm = new Stm(cairn);
      try {
        T result = function.apply(stm);
        if (!stm.isCompacted && stm.commit(condition)) {
          return Optional.of(new Committed<>(result));
        }
      } catch (RuntimeException e) {
        if (!stm.isCompacted) {
          throw e;
        }
      }
      if (condition != null && !cairn.when(condition).then().commit().succeeded()) {
        return Optional.empty();
      }
      AFTER_CONFLICTS.sleep(conflicts);
    }
  }

  private Optional<byte[]> read(String key) {
    Query query = Query.of(Keys.key(key));
    Listing found;
    try {
      found = cairn.list(revision == 0 ? query : query.at(revision));
    } catch (CairnException e) {
      isCompacted |= e.reason() instanceof Reason.Compacted;
      throw e;
    }
    revision = found.revision();
    reads.add(found.first().map(Entry::isUnchanged).orElseGet(Keys.key(key)::isAbsent));
    return found.first().map(Entry::valueBytes);
  }

  private boolean commit(@Nullable Condition condition) {
    List<Op> operations = new ArrayList<>(writes.values());
    operations.addAll(included);
    if (condition != null) {
      reads.add(condition);
    } else if (operations.isEmpty()) {
      return true; // Reads at one revision are consistent without a check.
    }
    return cairn
        .when(reads.toArray(Condition[]::new))
        .then(operations.toArray(Op[]::new))
        .commit()
        .succeeded();
  }
}
