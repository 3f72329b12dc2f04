// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static io.cairn.spi.store.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.RangeUsage.SizedKey;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class UsageReaderTest {
  @AutoClose private final KernelWorld world = new KernelWorld();

  @Test
  void smallRangeIsExactAndOmitsDeletedKeysAndNeighbours() {
    fill("a/", 2000, _ -> 1);
    fill("b/", 3000, _ -> 10);
    fill("c/", 2000, _ -> 1);
    delete(new KeyRange(utf8("b/00100"), utf8("b/02900")));

    RangeUsage usage = usage("b/", 500, 0);

    assertThat(usage.isExact()).isTrue();
    assertThat(usage.bytes()).isEqualTo(200 * (7 + 10));
    assertThat(usage.sample().stream().map(SizedKey::key).sorted())
        .containsExactlyElementsOf(
            IntStream.range(0, 3000)
                .filter(i -> i < 100 || i >= 2900)
                .mapToObj(i -> key("b/", i))
                .toList());
  }

  @Test
  void estimateIsNotMisledByTheFirstKeysOrARegularLayout() {
    // The first half has small values. In the second half, every other value is large.
    fill("k/", 10_240, i -> i >= 5120 && i % 2 == 1 ? 400 : 0);

    RangeUsage usage = usage("k/", Integer.MAX_VALUE, 0);

    assertThat(usage.keys()).isEqualTo(10_240);
    assertThat(usage.sample()).hasSize(UsageReader.SAMPLE_KEYS_MAX).doesNotHaveDuplicates();
    assertThat(usage.isExact()).isFalse();
    assertThat(usage.bytes()).isCloseTo(10_240 * 7 + 2560 * 400, withinPercentage(15));
  }

  @Test
  void largeValuesDoNotShortenTheSample() {
    for (int i = 0; i < 16; i++) {
      put(PutRequest.of(key("k/", i), Bytes.of(new byte[UsageReader.SAMPLE_BYTES_MAX / 4])));
    }

    assertThat(usage("k/", 100, 0).sample()).hasSize(16);
  }

  @Test
  void recentWritesAreThoseOfTheRangeAmongTheLatest() {
    for (String key : List.of("k/old", "k/hot", "other", "k/hot")) {
      put(PutRequest.of(utf8(key), Bytes.EMPTY));
    }
    delete(KeyRange.single(utf8("k/old")));

    assertThat(usage("k/", 0, 4).recentWrites())
        .containsExactly(utf8("k/old"), utf8("k/hot"), utf8("k/hot"));
  }

  @Test
  void emptyRangeHasNoUsage() {
    assertThat(usage("k/", 10, 10)).isEqualTo(new RangeUsage(0, List.of(), List.of()));
  }

  private RangeUsage usage(String prefix, int sampleKeys, int writes) {
    var request = new RangeUsage.Request(KeyRange.prefix(utf8(prefix)), sampleKeys, writes);
    return world.done(world.kernel().kv().usage(Caller.LOCAL, request));
  }

  private void fill(String prefix, int count, IntUnaryOperator valueBytes) {
    for (int from = 0; from < count; from += 128) {
      List<Operation> puts =
          IntStream.range(from, Math.min(count, from + 128))
              .<Operation>mapToObj(
                  i -> PutRequest.of(key(prefix, i), Bytes.of(new byte[valueBytes.applyAsInt(i)])))
              .toList();
      world.done(world.kernel().kv().txn(Caller.LOCAL, new TxnRequest(List.of(), puts, List.of())));
    }
  }

  private void put(PutRequest put) {
    world.done(world.kernel().kv().put(Caller.LOCAL, put));
  }

  private void delete(KeyRange range) {
    world.done(world.kernel().kv().delete(Caller.LOCAL, new DeleteRequest(range, false)));
  }

  private static Bytes key(String prefix, int number) {
    return utf8("%s%05d".formatted(prefix, number));
  }
}
