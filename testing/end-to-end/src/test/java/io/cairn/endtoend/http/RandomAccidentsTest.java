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
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An accident happens amid routine changes. An operator follows only the output of {@code cairnutl
 * undo}, meets a rate limit, and may be interrupted. A model says what must exist afterwards.
 */
@Tag("slow")
final class RandomAccidentsTest {
  private static final int ACCIDENTS = 4;

  private final WriteFaults faults = new WriteFaults();
  private final Random random = new Random(0);

  /** The keys that exist apart from the undo. */
  private final Map<String, String> live = new TreeMap<>();

  /** The keys of the accident that must return. */
  private final Map<String, String> lost = new TreeMap<>();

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
  void exactlyTheKeysOfTheAccidentReturn(long seed) {
    random.setSeed(seed);
    for (int i = 0; i < ACCIDENTS; i++) {
      prefix = "/" + i + "/";
      causeAccident();

      UndoRun preview = list().follow("To preview").succeeded();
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

  private void causeAccident() {
    Stream.of(live, lost, sessions).forEach(Map::clear);
    IntStream.range(0, 60).forEach(i -> put(prefix + "app/" + i));
    IntStream.range(0, 20).forEach(i -> put(prefix + "tokens/" + i));
    routine(100 + random.nextInt(200));
    String victim = prefix + (random.nextBoolean() ? "app/" : "");
    try (var _ = store.lock(prefix + "app/mutex", Duration.ofHours(1))) {
      store.delete(Keys.prefix(victim));
    }
    lost.putAll(live);
    lost.keySet().removeIf(key -> !key.startsWith(victim));
    live.keySet().removeAll(lost.keySet());
    routine(random.nextInt(60));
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
          delete(prefix + "lock");
        }
        case 1 -> store.lock(prefix + "app/mutex", Duration.ofHours(1)).close();
        case 2 -> delete(key);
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
      live.remove(key);
      lost.remove(key);
    }
  }

  private void put(String key) {
    String value = Long.toString(random.nextLong());
    store.put(key, value);
    live.put(key, value);
    lost.remove(key);
  }

  private void delete(String key) {
    if (store.delete(key)) {
      live.remove(key);
      lost.remove(key);
    }
  }

  private Map<String, String> keys() {
    return store.list(Keys.prefix(prefix)).toMap();
  }
}
