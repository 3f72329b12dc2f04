// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Rule;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For each rule, the kit refuses a store that breaks it. */
final class ArchiveKitTest {
  static Stream<String> rules() {
    return ArchiveRules.CATALOGUE.rules().stream().map(Rule::id);
  }

  @Test
  void correctStorePasses() {
    assertThat(broken("")).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("rules")
  void wrongStoreBreaksItsRule(String rule) {
    assertThat(broken(rule)).contains(rule);
  }

  private static List<String> broken(String rule) {
    Map<String, NavigableMap<String, Bytes>> places = new ConcurrentHashMap<>();
    ArchiveFixture fixture =
        location ->
            new WrongStore(
                rule,
                Thread.currentThread(),
                rule.equals("B6")
                    ? new ConcurrentSkipListMap<>()
                    : places.computeIfAbsent(location, _ -> new ConcurrentSkipListMap<>()));
    return new ArchiveKit()
        .examine(rule, fixture).resultsWith(Outcome.FAILED).stream()
            .map(result -> result.rule().id())
            .toList();
  }

  private record WrongStore(String rule, Thread opener, NavigableMap<String, Bytes> objects)
      implements ObjectStore {
    @Override
    public void put(String name, Bytes content) throws IOException {
      refuse("B2", objects.containsKey(name));
      refuse("B7", !Thread.currentThread().equals(opener));
      objects.put(name, rule.equals("B1") ? content : Bytes.of(content.toByteArray()));
    }

    @Override
    public Optional<Bytes> get(String name) throws IOException {
      refuse("B3", !objects.containsKey(name));
      return Optional.ofNullable(objects.get(name));
    }

    @Override
    public void list(String prefix, String after, Predicate<String> visitor) {
      var _ =
          objects.tailMap(after, rule.equals("B4")).keySet().stream()
              .filter(name -> name.startsWith(prefix))
              .allMatch(visitor);
    }

    @Override
    public void delete(String name) throws IOException {
      refuse("B5", objects.remove(name) == null);
    }

    @Override
    public void close() {}

    private void refuse(String broken, boolean applies) throws IOException {
      if (applies && rule.equals(broken)) {
        throw new IOException("refused");
      }
    }
  }
}
