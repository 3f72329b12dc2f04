// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.spi.store.Refusal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An accident of one request or of many happens amid routine changes. An operator follows only the
 * output of {@code cairnutl undo}, meets a rate limit, and may be interrupted. A model says what
 * must exist afterwards.
 */
@Tag("soak")
final class RandomAccidentsTest {
  private static final int ACCIDENTS = 6;

  private record Deletion(long revision, String value, boolean isAccident) {}

  private final WriteFaults faults = new WriteFaults();
  private final Random random = new Random(0);

  /** The keys that exist apart from the undo. */
  private final Map<String, String> live = new TreeMap<>();

  /** The keys that the undo must restore. */
  private final Map<String, String> lost = new TreeMap<>();

  /** The last deletion of each key that is absent and could return. */
  private final Map<String, Deletion> deleted = new TreeMap<>();

  private final Map<String, Lease> sessions = new TreeMap<>();

  @TempDir Path directory;
  private HttpServer server;
  private CairnClient store;
  private String prefix = "";

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.start(new StandardDistribution().with(faults), directory);
    store = CairnClient.of(server.store());
  }

  @AfterEach
  void stop() {
    store.close();
    server.close();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void resultIsExactOrThePreviewHasNamedEachDifference(long seed) {
    random.setSeed(seed);
    for (int i = 0; i < ACCIDENTS; i++) {
      prefix = "/" + i + "/";
      prepare();

      UndoRun preview = i % 2 == 0 ? previewOneRequest() : previewLoop();
      routine(10);
      UndoRun written = finish(preview);

      Map<String, String> expected = new TreeMap<>(live);
      expected.putAll(lost);
      assertThat(keys()).as("%s", written.output()).isEqualTo(expected);
      if (random.nextBoolean()) {
        routine(10);
        UndoRun reversed = finish(written.follow("taking back").succeeded());
        assertThat(keys()).as("%s", reversed.output()).isEqualTo(live);
      }
    }
  }

  private void prepare() {
    Stream.of(live, lost, deleted, sessions).forEach(Map::clear);
    IntStream.range(0, 60).forEach(i -> put(prefix + "app/" + i));
    IntStream.range(0, 20).forEach(i -> put(prefix + "tokens/" + i));
    routine(100 + random.nextInt(200));
  }

  private UndoRun previewOneRequest() {
    String victim = prefix + (random.nextBoolean() ? "app/" : "");
    try (var _ = store.lock(prefix + "app/mutex", Duration.ofHours(1))) {
      store.delete(Keys.prefix(victim));
    }
    lost.putAll(live);
    lost.keySet().removeIf(key -> !key.startsWith(victim));
    live.keySet().removeAll(lost.keySet());
    routine(random.nextInt(60));
    return list().follow("To preview").succeeded();
  }

  /** The first offer depends on the machine's speed, and the assertions hold for any. */
  private UndoRun previewLoop() {
    List<String> victims = new ArrayList<>(live.keySet());
    Collections.shuffle(victims, random);
    int compactsAt = random.nextBoolean() ? random.nextInt(15) : -1;
    long compacted = 0;
    for (int i = 0; i < victims.size(); i++) {
      delete(victims.get(i), true);
      routine(random.nextInt(4) / 3);
      if (i == compactsAt) {
        compacted = store.put("/elsewhere", "");
        store.compact(compacted);
      }
    }
    routine(random.nextInt(60));
    UndoRun preview = list().follow("To preview", "--limit 1000").succeeded();
    if (random.nextBoolean() && preview.output().contains("Narrower")) {
      preview = preview.follow("Narrower").succeeded();
    }
    return widened(preview, compacted);
  }

  /** Widens a selection while the preview names a key of the accident outside it. */
  private UndoRun widened(UndoRun preview, long compacted) {
    String text = preview.output();
    Matcher span = Pattern.compile("deletions at (\\d+)(?:-(\\d+))?").matcher(text);
    assertThat(span.find()).as("%s", text).isTrue();
    long first = Long.parseLong(span.group(1));
    long last = span.group(2) == null ? first : Long.parseLong(span.group(2));
    List<String> sides = new ArrayList<>();
    lost.clear();
    deleted.forEach((key, deletion) -> {
      long revision = deletion.revision();
      if (revision <= compacted) {
        assertThat(text).contains("may lack the beginning");
      } else if (revision >= first && revision <= last) {
        lost.put(key, deletion.value());
      } else if (deletion.isAccident()) {
        assertThat(keysUnder("Not restored|changed since", text)).as("%s", text).contains(key);
        sides.add(revision < first ? "before" : "after");
      }
    });
    assertThat(keysUnder("to restore", text)).containsExactlyElementsOf(lost.keySet());
    return sides.isEmpty()
        ? preview
        : widened(preview.follow("Wider.*" + sides.getFirst()).succeeded(), compacted);
  }

  private static List<String> keysUnder(String heading, String text) {
    return Pattern.compile("(?:" + heading + ").*\n((?:  /.*\n)+)")
        .matcher(text)
        .results()
        .flatMap(section -> section.group(1).lines())
        .map(line -> line.strip().split(" ", 2)[0])
        .toList();
  }

  private UndoRun list() {
    String source = random.nextBoolean() ? "" : " --match .";
    if (random.nextInt(3) == 0) {
      Path backup = directory.resolve(random.nextLong(Long.MAX_VALUE) + ".db");
      UndoRun.of(server, directory, "snapshot save " + backup).succeeded();
      store.compact(store.put("/elsewhere", ""));
      source += " --list --backup " + backup;
    }
    return UndoRun.of(server, directory, "undo " + prefix + source).succeeded();
  }

  /** Only an interruption may stop a run. */
  private UndoRun finish(UndoRun preview) {
    int interruptions = random.nextInt(3);
    for (UndoRun run = preview; ; ) {
      int limitedAt = random.nextInt(10);
      int stopAt = interruptions-- > 0 ? random.nextInt(20) : Integer.MAX_VALUE;
      boolean losesResponses = random.nextBoolean();
      var requests = new AtomicInteger();
      faults.set(request -> {
        int number = requests.getAndIncrement();
        if (number >= stopAt) {
          if (losesResponses) {
            WriteFaults.applyUnseen(request, store);
          }
          throw Refusal.INTERNAL.because("interrupted");
        }
        if (number == limitedAt) {
          throw Refusal.RESOURCE_EXHAUSTED.because("too fast");
        }
      });
      run = run.follow("To (?:write|continue)");
      faults.clear();
      if (requests.get() <= stopAt) {
        return run.succeeded();
      }
      assertThat(run.exitCode()).isOne();
      routine(5);
    }
  }

  private void routine(int steps) {
    for (int i = 0; i < steps; i++) {
      String key =
          prefix
              + (random.nextBoolean()
                  ? "app/" + random.nextInt(90)
                  : "tokens/" + random.nextInt(20));
      switch (random.nextInt(6)) {
        case 0 -> {
          put(prefix + "lock");
          put(key);
          delete(prefix + "lock", false);
        }
        case 1 -> store.lock(prefix + "app/mutex", Duration.ofHours(1)).close();
        case 2 -> delete(key, false);
        case 3 -> beginOrEndSession(prefix + "app/session-" + random.nextInt(8));
        default -> put(key);
      }
    }
  }

  /** A revocation leaves the same history as an expiry, at a moment that the seed decides. */
  private void beginOrEndSession(String key) {
    Lease lease = sessions.remove(key);
    if (lease == null) {
      lease = store.lease(Duration.ofHours(1));
      sessions.put(key, lease);
      store.put(key, "present", lease);
      live.put(key, "present");
    } else {
      lease.close();
      deleted.remove(key);
      live.remove(key);
      lost.remove(key);
    }
  }

  private void put(String key) {
    String value = Long.toString(random.nextLong());
    store.put(key, value);
    live.put(key, value);
    deleted.remove(key);
    lost.remove(key);
  }

  private void delete(String key, boolean isAccident) {
    String value = live.remove(key);
    if (store.delete(key)) {
      if (value != null) {
        deleted.put(key, new Deletion(store.list(Keys.prefix(key)).revision(), value, isAccident));
      }
      lost.remove(key);
    }
  }

  private Map<String, String> keys() {
    return store.list(Keys.prefix(prefix)).toMap();
  }
}
