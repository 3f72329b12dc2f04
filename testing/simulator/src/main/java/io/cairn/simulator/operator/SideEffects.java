// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.kernel.Kernel;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What the {@link Ledger}'s write number n does besides putting its key: it changes or deletes a
 * shared key, and sometimes creates or removes a lease and a user. The surviving writes therefore
 * determine that state too.
 */
final class SideEffects {
  static final Bytes SHARED = Bytes.utf8("s");

  /** One write in this many creates a lease and a user for good, and another replaces a pair. */
  private static final int PERIOD = 8;

  private static final long TTL_SECONDS = 1_000_000;

  /** What a member serves. */
  record Served(RangeResult keys, List<Long> leases, List<String> users) {}

  private SideEffects() {}

  /** Changes leases and users, which have no revision. The write follows only after a success. */
  static CompletionStage<?> prepare(Kernel store, long n) {
    if (!creates(n)) {
      return CompletableFuture.completedFuture(true);
    }
    CompletionStage<?> created =
        store
            .lease()
            .grant(Caller.LOCAL, n, TTL_SECONDS)
            .thenCompose(_ ->
                store.auth().execute(Caller.LOCAL, new AuthRequest.UserAdd("u" + n, "", true)));
    return isLasting(n)
        ? created
        : created
            .thenCompose(_ -> store.lease().revoke(Caller.LOCAL, n - PERIOD))
            .thenCompose(_ ->
                store.auth().execute(Caller.LOCAL, new AuthRequest.UserDelete("u" + (n - PERIOD))));
  }

  static Operation change(long n) {
    Bytes key = Bytes.utf8(SHARED.toUtf8() + n % 7);
    return n % 3 == 0
        ? new DeleteRequest(KeyRange.single(key), false)
        : new PutRequest(key, Bytes.utf8("v" + n), isLasting(n) ? n : 0, false, false, false);
  }

  static CompletionStage<Served> read(Kernel store) {
    return store
        .kv()
        .range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL))
        .thenApply(keys ->
            new Served(
                keys,
                store.leases().listLeases().stream().map(each -> each.id()).toList(),
                ((AccessDirectory) store.callers().view()).listUsers()));
  }

  /** Compares a member with the outcome of {@code writes}, which are in the order of revisions. */
  static Optional<String> findDifference(Served served, List<Long> writes) {
    Map<Bytes, PutRequest> expected = new TreeMap<>();
    for (long n : writes) {
      if (change(n) instanceof PutRequest put) {
        expected.put(put.key(), put);
      } else {
        expected.remove(((DeleteRequest) change(n)).range().key());
      }
      long id = isLasting(n) ? n : n - PERIOD;
      if (creates(n)
          && (served.leases.contains(id) != isLasting(n)
              || served.users.contains("u" + id) != isLasting(n))) {
        return Optional.of(
            "%s the lease or user %d: %s, %s"
                .formatted(isLasting(n) ? "lacks" : "revives", id, served.leases, served.users));
      }
    }
    List<PutRequest> found =
        served.keys.kvs().stream()
            .map(KeyValueFormat::decode)
            .filter(kv -> kv.key().startsWith(SHARED))
            .map(kv -> new PutRequest(kv.key(), kv.value(), kv.lease(), false, false, false))
            .toList();
    return found.equals(List.copyOf(expected.values()))
        ? Optional.empty()
        : Optional.of("serves " + found + " instead of " + expected.values());
  }

  private static boolean creates(long n) {
    return n % (PERIOD / 2) == 0;
  }

  private static boolean isLasting(long n) {
    return n % PERIOD == 0;
  }
}
