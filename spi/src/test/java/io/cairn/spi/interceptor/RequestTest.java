// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.auth.Requester;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestTest {
  @Test
  void waitingForAnUnreadableLeaseThrowsTheRefusalItself() {
    StoreException refusal = Refusal.UNAVAILABLE.because("no leader");
    Request revocation =
        Request.ofLeaseRevoke(
            Requester.of("ann"), 1, range -> CompletableFuture.failedStage(refusal));

    assertThatThrownBy(() -> revocation.awaitDeletesIn(KeyRange.ALL)).isSameAs(refusal);
  }

  @Test
  void transactionPresentsAllThatItMayWriteOrReveal() {
    PutRequest keeps = new PutRequest(Bytes.utf8("/a/1"), Bytes.EMPTY, 0, true, true, false);
    PutRequest sets = PutRequest.of(Bytes.utf8("/a/2"), Bytes.EMPTY);
    PutRequest elsewhere = PutRequest.of(Bytes.utf8("/b"), Bytes.EMPTY);
    var compare =
        new Compare(
            Compare.Result.EQUAL, Compare.Target.VALUE, key("c"), Compare.Operand.None.INSTANCE);
    var inner =
        new TxnRequest(
            List.of(compare),
            List.of(new DeleteRequest(key("d"), true)),
            List.of(sets, new DeleteRequest(key("e"), false)));

    Request request =
        Request.of(
            Requester.of("ann"),
            new TxnRequest(
                List.of(), List.of(keeps, RangeRequest.of(key("r"))), List.of(inner, elsewhere)));

    assertThat(request.puts()).containsExactly(keeps, sets, elsewhere);
    assertThat(request.valuesBelow("/a/")).containsExactly(sets);
    assertThat(request.deletes()).containsExactly(key("d"), key("e"));
    assertThat(request.reads()).containsExactly(key("/a/1"), key("r"), key("c"), key("d"));
  }

  @Test
  void rangesOverlapIfTheyShareAKey() {
    List<Bytes> keys = Stream.of("", "\0", "a", "ab", "b", "c").map(Bytes::utf8).toList();
    List<KeyRange> ranges =
        keys.stream().flatMap(from -> keys.stream().map(to -> new KeyRange(from, to))).toList();

    for (KeyRange one : ranges) {
      for (KeyRange other : ranges) {
        assertThat(one.overlaps(other))
            .as("%s and %s", one, other)
            .isEqualTo(keys.stream().filter(one::contains).anyMatch(other::contains));
      }
    }
  }

  private static KeyRange key(String name) {
    return KeyRange.single(Bytes.utf8(name));
  }
}
