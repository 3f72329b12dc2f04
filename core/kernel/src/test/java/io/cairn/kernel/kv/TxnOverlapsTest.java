// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests nested transactions. Other tests compare random transactions with a model. */
final class TxnOverlapsTest {
  private static Operation put(String key) {
    return PutRequest.of(Bytes.utf8(key), Bytes.EMPTY);
  }

  private static Operation delete(String from, String to) {
    return new DeleteRequest(new KeyRange(Bytes.utf8(from), Bytes.utf8(to)), false);
  }

  private static Operation txn(List<Operation> success, Operation... failure) {
    return new TxnRequest(List.of(), success, List.of(failure));
  }

  @Test
  void nestedPutsAreComparedWithOtherPutsAndEarlierDeletes() {
    Operation few = txn(List.of(put("a")), put("a"), put("b"));
    Operation more = txn(List.of(put("c"), put("d"), put("e")), put("f"));

    assertThat(TxnOverlaps.putsTwice(List.of(few, more, put("g")))).isFalse();
    assertThat(TxnOverlaps.putsTwice(List.of(few, more, put("b")))).isTrue();
    assertThat(TxnOverlaps.putsTwice(List.of(more, few, txn(List.of(put("a")))))).isTrue();
    assertThat(TxnOverlaps.putsTwice(List.of(more, delete("e", "f")))).isTrue();
    assertThat(TxnOverlaps.putsTwice(List.of(more, delete("ea", "f")))).isFalse();
    assertThat(TxnOverlaps.putsTwice(List.of(txn(List.of(delete("a", "b"))), few))).isTrue();
    assertThat(TxnOverlaps.putsTwice(List.of(few, txn(List.of(delete("a", "b")))))).isFalse();
  }

  /** The check is made on a thread that serves many clients. */
  @Test
  void deepNestingCostsLittle() {
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      operations.add(put("key" + i));
      operations.add(delete("l" + i, "l" + i + "a"));
    }
    long shallow = processorNanos(List.of(txn(operations)));
    for (int depth = 0; depth < 300; depth++) {
      operations = List.of(txn(operations));
    }

    assertThat(processorNanos(operations)).isLessThan(20 * shallow);
  }

  private static long processorNanos(List<Operation> operations) {
    long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    boolean twice = TxnOverlaps.putsTwice(operations);
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;

    assertThat(twice).isFalse();
    return nanos;
  }
}
