// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FootprintReaderTest {
  private record Stored(String key, int bytes, boolean isPut) {}

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void figuresEqualThoseOfAFullScan(long seed) {
    Random random = new Random(seed);
    List<Stored> records = new ArrayList<>();
    try (KeyIndex index = new KeyIndex()) {
      for (int revision = 2; revision < 3000; revision++) {
        String key =
            random
                .ints(1 + random.nextInt(6), 0, 3)
                .mapToObj(i -> "/.a".substring(i, i + 1))
                .collect(Collectors.joining());
        int length = random.nextInt(1 << random.nextInt(20));
        if (random.nextInt(4) > 0) {
          var _ = index.writer().put(Bytes.utf8(key), revision, 0, length, random.nextInt(2));
          records.add(new Stored(key, key.length() + length, true));
        } else if (index.writer().tombstone(Bytes.utf8(key), revision, 0) != null) {
          records.add(new Stored(key, key.length(), false));
        }
      }
      var _ = index.writer().publish(3000);

      try (IndexView view = index.view()) {
        Footprint found =
            FootprintReader.read(
                view, new Footprint.Request(KeyRange.prefix(Bytes.utf8("/")), 1, '/', 2, 40));

        List<String> keys =
            records.stream()
                .map(Stored::key)
                .filter(key -> key.startsWith("/"))
                .distinct()
                .sorted()
                .toList();
        Stream<String> names =
            keys.stream()
                .flatMap(key ->
                    Stream.of(
                        key.replaceFirst("^(/[^/]*/).*", "$1"),
                        key.replaceFirst("^(/[^/]*/[^/]*/).*", "$1")))
                .distinct()
                .sorted();
        assertThat(found.total()).isEqualTo(scan(records, "/", true));
        assertThat(found.largest())
            .isEqualTo(
                names
                    .map(name -> scan(records, name, name.length() > 1 && name.endsWith("/")))
                    .sorted(Comparator.comparingLong(entry -> -entry.bytes()))
                    .limit(40)
                    .toList());
        assertThat(found.mostRewritten())
            .isEqualTo(
                keys.stream()
                    .map(key -> scan(records, key, false))
                    .sorted(
                        Comparator.comparingLong(Footprint.Entry::historyRecords)
                            .thenComparingLong(Footprint.Entry::bytes)
                            .reversed())
                    .limit(40)
                    .toList());
      }
    }
  }

  private static Footprint.Entry scan(List<Stored> all, String name, boolean isPrefix) {
    List<Stored> records =
        all.stream()
            .filter(each -> isPrefix ? each.key().startsWith(name) : each.key().equals(name))
            .toList();
    Map<String, Stored> live = new TreeMap<>();
    records.forEach(each -> live.put(each.key(), each));
    live.values().removeIf(each -> !each.isPut());
    long liveBytes = live.values().stream().mapToLong(Stored::bytes).sum();
    return new Footprint.Entry(
        Bytes.utf8(name),
        live.size(),
        liveBytes,
        records.size() - live.size(),
        records.stream().mapToLong(Stored::bytes).sum() - liveBytes);
  }
}
