// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each rule of the {@code io.cairn.spi.archive} contract.
 *
 * <p>The tests of a store extend this class and provide the fixture. They override nothing else.
 */
public abstract class ArchiveConformance {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(ArchiveRules.CATALOGUE);

  private static final Bytes CONTENT = Bytes.utf8("content");

  /**
   * Enough objects that listing them takes more than one request. S3 returns at most 1000 names per
   * request.
   */
  private static final int MORE_THAN_A_PAGE = 1010;

  private final String location = "kit-" + UUID.randomUUID();
  private final List<ObjectStore> opened = new ArrayList<>();

  /** Called by the test class of an object store. */
  protected ArchiveConformance() {}

  /** Provides the stores to test. */
  protected abstract ArchiveFixture fixture();

  @AfterEach
  void closeStores() {
    opened.forEach(ObjectStore::close);
  }

  private ObjectStore open(String suffix, String... names) throws IOException {
    ObjectStore store = fixture().open(location + suffix);
    opened.add(store);
    for (String name : names) {
      store.put(name, CONTENT);
    }
    return store;
  }

  private static List<String> list(ObjectStore store, String prefix, String after)
      throws IOException {
    List<String> names = new ArrayList<>();
    store.list(prefix, after, names::add);
    return names;
  }

  private static void requireNames(
      String rule, String after, List<String> found, List<String> expected) {
    if (!found.equals(expected)) {
      throw new BrokenRule(
          rule, "after %s, the store shows %s instead of %s".formatted(after, found, expected));
    }
  }

  private static byte[] random(int length, long seed) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  /**
   * Asserts that an object has the given content. The failure message omits the content, which may
   * be megabytes long.
   */
  private static void assertHolds(ObjectStore store, String name, Bytes content)
      throws IOException {
    assertThat(store.get(name).map(content::equals))
        .as("'%s' has its content", name)
        .contains(true);
  }

  private static void inParallel(int threads, Task task)
      throws InterruptedException, ExecutionException {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Callable<Boolean>> tasks = new ArrayList<>();
      IntStream.range(0, threads)
          .forEach(number ->
              tasks.add(() -> {
                task.run(number);
                return true;
              }));
      for (Future<Boolean> done : pool.invokeAll(tasks)) {
        var _ = done.get();
      }
    }
  }

  private interface Task {
    void run(int number) throws IOException;
  }

  @Nested
  @TestsRule(ArchiveRules.B1)
  @DisplayName("B1 an object is read back exactly as it was put")
  class Content {
    @ParameterizedTest
    @ValueSource(ints = {1, 70_000, 17 << 20})
    void sliceOfAnArrayIsStored(int length) throws IOException {
      ObjectStore store = open("");
      byte[] array = random(length + 10, length);
      Bytes content = Bytes.of(Arrays.copyOfRange(array, 3, 3 + length));

      store.put("a/b/object-1.x", Bytes.of(array, 3, length));
      Arrays.fill(array, (byte) 0);

      assertHolds(store, "a/b/object-1.x", content);
    }

    @Test
    void similarNamesAndContentsStayApart() throws IOException {
      ObjectStore store = open("");
      List<String> names = List.of("a/b", "a-b", "a.b", "ab", "a/b.tmp", "a/b.part", "a/b..c");
      List<Bytes> contents =
          Stream.of("\0", "x\0\0", " x\r\n", "\0x", "null", "x", "y").map(Bytes::utf8).toList();
      for (int i = names.size() - 1; i >= 0; i--) {
        store.put(names.get(i), contents.get(i));
      }

      List<Optional<Bytes>> read = new ArrayList<>();
      for (String name : names) {
        read.add(store.get(name));
      }

      assertThat(read)
          .as("the contents of %s", names)
          .isEqualTo(contents.stream().map(Optional::of).toList());
      requireNames(
          ArchiveRules.B4,
          "their puts",
          list(store, "", "").stream().sorted().toList(),
          names.stream().sorted().toList());
    }

    @Test
    void longNameIsAccepted() throws IOException {
      String name = "a/" + "n".repeat(255);

      assertHolds(open("", name), name, CONTENT);
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B2)
  @DisplayName("B2 a put is atomic, and may be repeated")
  class Atomicity {
    @Test
    void readerNeverSeesPartOfAnObject() throws Exception {
      ObjectStore store = open("");
      Bytes content = Bytes.of(random(2 << 20, 1));
      AtomicBoolean writing = new AtomicBoolean(true);
      AtomicBoolean stored = new AtomicBoolean();

      inParallel(
          2,
          number -> {
            if (number == 0) {
              try {
                for (int i = 0; i < 3; i++) {
                  store.put("a/object", content);
                  stored.set(true);
                }
              } finally {
                writing.set(false);
              }
            }
            while (writing.get()) {
              boolean wasStored = stored.get();
              assertThat(store.get("a/object").map(content::equals).orElse(!wasStored))
                  .as("the object is whole, or absent until its first put returns")
                  .isTrue();
              assertThat(list(store, "", "")).as("the names during a put").isSubsetOf("a/object");
            }
          });

      assertHolds(store, "a/object", content);
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B3)
  @DisplayName("B3 an object is reported as absent only if it does not exist")
  class Absence {
    @Test
    void unknownNamesAreAbsent() throws IOException {
      ObjectStore store = open("", "a/object");

      assertThat(store.get("a/obj")).isEmpty();
      assertThat(store.get("b/object")).isEmpty();
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B4)
  @DisplayName("B4 a listing is complete and sorted, and starts and stops where asked")
  class Listing {
    private static final String[] NAMES = {"a/x/1", "a/x/2", "a/y/1/1", "a/y/2/1", "ab/1", "b/1"};

    @Test
    void namesAscend() throws IOException {
      ObjectStore store = open("", List.of(NAMES).reversed().toArray(String[]::new));

      assertThat(list(store, "", "")).containsExactly(NAMES);
      assertThat(list(store, "a/", "")).containsExactly("a/x/1", "a/x/2", "a/y/1/1", "a/y/2/1");
      assertThat(list(store, "c/", "")).isEmpty();
    }

    @Test
    void listingStartsAfterAnyString() throws IOException {
      ObjectStore store = open("", NAMES);

      assertThat(list(store, "a/x/", "a/x/1")).containsExactly("a/x/2");
      assertThat(list(store, "a/x/", "a/x/0")).containsExactly("a/x/1", "a/x/2");
      assertThat(list(store, "a/", "a/y/1/1")).containsExactly("a/y/2/1");
      assertThat(list(store, "", "a0")).containsExactly("ab/1", "b/1");
      assertThat(list(store, "", "c")).isEmpty();
      assertThat(list(store, "b/", "a/x/1"))
          .as("a listing that starts before its prefix")
          .containsExactly("b/1");
      assertThat(list(store, "a/", "ab")).as("a listing that starts after its prefix").isEmpty();
    }

    @Test
    void listingStopsWhenTheVisitorDeclines() throws IOException {
      List<String> seen = new ArrayList<>();

      open("", NAMES).list("", "", name -> seen.add(name) && seen.size() < 3);

      assertThat(seen).containsExactly("a/x/1", "a/x/2", "a/y/1/1");
    }

    @Test
    void longListingIsComplete() throws Exception {
      ObjectStore store = open("");
      List<String> names =
          IntStream.range(0, MORE_THAN_A_PAGE).mapToObj(i -> "a/" + (10_000 + i)).toList();
      inParallel(
          4,
          number -> {
            for (int i = number; i < names.size(); i += 4) {
              store.put(names.get(i), CONTENT);
            }
          });

      assertThat(list(store, "a/", "")).isEqualTo(names);
      assertThat(list(store, "a/", names.get(2)))
          .as("a long listing after its third name")
          .isEqualTo(names.subList(3, names.size()));
      for (int limit : List.of(1, 1000, 1001)) {
        List<String> seen = new ArrayList<>();
        store.list("a/", "", name -> seen.add(name) && seen.size() < limit);
        assertThat(seen.size())
            .as("the names that a visitor gets until it declines")
            .isEqualTo(limit);
      }

      // The wait is bounded, because a store may hold a lock while it lists.
      FutureTask<Boolean> deletion =
          new FutureTask<>(() -> {
            store.delete(names.getFirst());
            return true;
          });
      List<String> missing = new ArrayList<>(names);
      store.list(
          "a/",
          "",
          name -> {
            if (missing.remove(name) && name.equals(names.getFirst())) {
              Uninterruptibles.joinUninterruptibly(
                  Thread.ofPlatform().start(deletion), Duration.ofSeconds(1));
            }
            return true;
          });
      assertThat(missing)
          .as("the names that a long listing omits if its first object is deleted meanwhile")
          .isEmpty();
      var _ = deletion.get();
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B5)
  @DisplayName("B5 delete removes one object, and succeeds if the object does not exist")
  class Deletion {
    @Test
    void onlyTheNamedObjectDisappears() throws IOException {
      ObjectStore store = open("", "a/1", "a/10", "b/1");

      store.delete("a/1");
      store.delete("a/1");
      store.delete("b/1");
      store.delete("c/1");

      assertThat(list(store, "", ""))
          .as(
              "the names after the puts of a/1, a/10 and b/1, and the deletions of a/1, b/1 and"
                  + " c/1")
          .containsExactly("a/10");
    }

    @Test
    void emptiedDirectoryCanBeUsedAgain() throws IOException {
      ObjectStore store = open("", "a/b/1");

      store.delete("a/b/1");
      store.put("a/b/2", CONTENT);

      assertThat(list(store, "a/", "")).containsExactly("a/b/2");
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B6)
  @DisplayName("B6 the URL alone determines which objects a store contains")
  class Locations {
    @Test
    void secondStoreSeesTheObjects() throws IOException {
      var _ = open("", "a/1");

      assertHolds(open(""), "a/1", CONTENT);
    }

    /** Each store reads before and after every change, so that anything it remembers is stale. */
    @Test
    void everyReadFollowsEveryChangeOfEitherStore() throws IOException {
      List<ObjectStore> stores = List.of(open("", "a/0"), open(""));
      for (String step :
          List.of(
              "delete 0",
              "put 0",
              "delete 0",
              "put 0",
              "delete 1",
              "put 0",
              "put 1",
              "delete 1",
              "put 0",
              "delete 1",
              "delete 0",
              "put 1",
              "delete 0")) {
        ObjectStore writer = stores.get(step.endsWith("0") ? 0 : 1);
        boolean puts = step.startsWith("put");
        if (puts) {
          writer.put("a/1", CONTENT);
        } else {
          writer.delete("a/1");
        }
        for (ObjectStore reader : stores) {
          boolean isOwn = reader.equals(writer);
          String after =
              (puts ? "a put" : "a deletion")
                  + " of 'a/1' by "
                  + (isOwn ? "the same store" : "another store");
          requireNames(
              !isOwn ? ArchiveRules.B6 : puts ? ArchiveRules.B1 : ArchiveRules.B5,
              after,
              reader.get("a/1").stream().map(_ -> "a/1").toList(),
              puts ? List.of("a/1") : List.of());
          requireNames(
              isOwn ? ArchiveRules.B4 : ArchiveRules.B6,
              after,
              list(reader, "a/", ""),
              puts ? List.of("a/0", "a/1") : List.of("a/0"));
        }
      }
    }

    @Test
    void closingOneStoreLeavesTheOtherUsable() throws IOException {
      ObjectStore store = open("");

      try (ObjectStore other = fixture().open(location)) {
        other.put("a/1", CONTENT);
      }

      assertHolds(store, "a/1", CONTENT);
    }

    @Test
    void longerUrlIsAnotherStore() throws IOException {
      var _ = open("x", "a/1");

      ObjectStore store = open("", "b/1");

      assertThat(list(store, "", "")).containsExactly("b/1");
      assertThat(store.get("a/1")).as("an object of another URL").isEmpty();
      store.delete("a/1");
      assertHolds(open("x"), "a/1", CONTENT);
    }
  }

  @Nested
  @TestsRule(ArchiveRules.B7)
  @DisplayName("B7 several threads and stores may work at the same time")
  class Concurrency {
    @Test
    void uploadsDoNotMix() throws Exception {
      List<ObjectStore> stores = List.of(open(""), open(""));

      inParallel(
          4,
          number -> {
            for (int i = 0; i < 8; i++) {
              String name = "a/" + i + "/" + number;
              Bytes content = Bytes.of(random(20_000, name.hashCode()));
              stores.get(number % 2).put(name, content);
              assertHolds(stores.get(number % 2), name, content);
              stores.get(number % 2).put("shared/" + i, CONTENT);
              assertHolds(stores.get(number % 2), "shared/" + i, CONTENT);
            }
          });
    }
  }

  @Nested
  @Tag("slow")
  @DisplayName("B1 to B5 hold for a store in local files")
  class LocalFiles extends LocalFileRules {
    @Override
    ArchiveFixture fixture() {
      return ArchiveConformance.this.fixture();
    }
  }
}
