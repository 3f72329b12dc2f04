// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Derives the requests by which a sender could get the effect of a forbidden operation (I2). */
record Detours(Requester sender) {
  private static final long LEASE = 7;

  /** The deletions of ranges that include this deletion's range. */
  List<Request> toDelete(DeleteRequest deletion) {
    return requests(
        covering(deletion.range())
            .flatMap(range ->
                Stream.of(
                    new DeleteRequest(range, deletion.prevKv()), new DeleteRequest(range, true))));
  }

  /** The requests that reveal something about all keys of this range. */
  List<Request> toRead(KeyRange secret) {
    List<Request> all = new ArrayList<>();
    for (KeyRange range : covering(secret).toList()) {
      Compare compare =
          new Compare(
              Compare.Result.EQUAL, Compare.Target.VALUE, range, Compare.Operand.None.INSTANCE);
      all.add(Request.of(sender, RangeRequest.of(range)));
      all.add(Request.ofWatch(sender, range));
      all.add(Request.of(sender, new TxnRequest(List.of(compare), List.of(), List.of())));
      all.add(Request.of(sender, new DeleteRequest(range, true)));
    }
    if (secret.isSingle()) {
      all.add(Request.of(sender, new PutRequest(secret.key(), Bytes.EMPTY, 0, true, true, true)));
    }
    return all;
  }

  /** The puts that store the same value under the same key, whatever becomes of the lease. */
  List<Request> toStore(PutRequest put) {
    return requests(
        Stream.of(
            PutRequest.of(put.key(), put.value()),
            leased(put.key(), put.value()),
            new PutRequest(put.key(), put.value(), 0, false, false, true)));
  }

  /** The revocation of a lease to which this key is attached. */
  Request revocationOf(Bytes key) {
    return Request.ofLeaseRevoke(
        sender, LEASE, range -> CompletableFuture.completedFuture(range.contains(key)));
  }

  /** The puts that attach this key to a lease, with a new value and with the stored one. */
  List<Request> toLease(Bytes key, Bytes value) {
    return requests(
        Stream.of(leased(key, value), new PutRequest(key, Bytes.EMPTY, LEASE, false, true, false)));
  }

  private static PutRequest leased(Bytes key, Bytes value) {
    return new PutRequest(key, value, LEASE, false, false, false);
  }

  private List<Request> requests(Stream<? extends Operation> operations) {
    return operations.map(operation -> Request.of(sender, operation)).toList();
  }

  /** The range itself, and ranges that begin earlier or end later. */
  private static Stream<KeyRange> covering(KeyRange range) {
    Bytes key = range.key();
    if (key.isEmpty() || range.isVoid()) {
      return Stream.of(range);
    }
    Bytes end = range.isSingle() ? key.successor() : range.end();
    Stream<KeyRange> prefixes =
        Stream.of(1, Math.ceilDiv(key.length(), 2), key.length())
            .map(length -> KeyRange.prefix(key.slice(0, length)))
            .filter(prefix ->
                prefix.isOpenEnded() || (!range.isOpenEnded() && end.compareTo(prefix.end()) <= 0));
    Stream<KeyRange> others =
        Stream.of(
            range,
            new KeyRange(key, end),
            new KeyRange(KeyRange.ZERO, end),
            KeyRange.from(key),
            KeyRange.ALL);
    return Stream.concat(prefixes, others).distinct();
  }
}
