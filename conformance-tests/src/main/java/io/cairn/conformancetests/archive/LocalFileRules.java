// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.cairn.conformancetests.disk.Cut;
import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.disk.Recording;
import io.cairn.conformancetests.disk.Trace;
import io.cairn.conformancetests.disk.UntraceableException;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.internal.Scale;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests that need to know where a store keeps its files. */
@Isolated
abstract class LocalFileRules {
  private static final List<String> NAMES = List.of("a/b/1", "a/b/2", "a/b/1", "c");

  /** '-' and '.' sort before '/', and '0' sorts right after it. */
  private static final List<String> TRICKY_NAMES =
      List.of(
          "a-", "a-b/1", "a.c", "a/1", "a/2", "a/3-", "a/3/1", "a/3/2", "a/30", "a/4", "a0", "b/1",
          "c", "c-", "d");

  private interface Call {
    void run() throws IOException;
  }

  private record Rehearsal(Recording recording, List<Set<String>> stored) {}

  private final String location = "kit-" + UUID.randomUUID();
  private int stores;

  abstract ArchiveFixture fixture();

  @Test
  @TestsRule(ArchiveRules.B1)
  void objectsSurvivePowerCuts(TestReporter reporter) throws IOException {
    if (isTraceable(reporter)) {
      Rehearsal rehearsal = rehearse();
      assertThat(rehearsal.stored.getLast()).containsAll(NAMES);
      cutPower(rehearsal.recording, rehearsal.recording.cuts(), rehearsal.stored);
    }
  }

  @ParameterizedTest
  @EnumSource
  @TestsRule(ArchiveRules.B2)
  void diskFaultIsReportedOrHarmless(Fault fault, TestReporter reporter) throws IOException {
    if (!isTraceable(reporter)) {
      return;
    }
    Recording rehearsal = rehearse().recording;

    for (Fault.Site site : rehearsal.sites(fault).stream().limit(8).toList()) {
      String faulty = newLocation();
      try (Trace trace = Trace.start(directoryOf(faulty), rehearsal, fault, site)) {
        List<Set<String>> stored = work(faulty, trace);
        Recording recording = trace.finish();
        requireWhole(faulty, stored.getLast(), site);
        cutPower(
            recording,
            recording.cuts().stream().filter(cut -> cut.call().isEmpty()).toList(),
            stored);
      }
    }
  }

  @Test
  @TestsRule(ArchiveRules.B3)
  void unmountedVolumeIsNotTakenForAnEmptyStore(TestReporter reporter) throws IOException {
    if (!isLocal(reporter)) {
      return;
    }
    Path directory = directoryOf(location);
    Path away = directory.resolveSibling(location + "-away");
    try (ObjectStore store = fixture().open(location)) {
      store.put("a/1", contentOf("a/1"));

      Files.move(directory, away);
      var _ = succeeds(() -> assertThat(store.get("a/1")).isPresent());
      var _ = succeeds(() -> assertThat(list(store, "", Integer.MAX_VALUE)).contains("a/1"));
      boolean deleted = succeeds(() -> store.delete("a/1"));
      var _ = succeeds(() -> store.put("b/1", contentOf("b/1")));

      assertThat(directory).as("a new directory in place of the volume").doesNotExist();
      Files.move(away, directory);
      assertThat(store.get("a/1").isEmpty()).isEqualTo(deleted);
    }
  }

  /** A store that takes its page size from {@link Scale} lists these few names in many pages. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 100})
  @TestsRule(ArchiveRules.B4)
  void listingIsInByteOrderAcrossDirectories(int page, TestReporter reporter) throws IOException {
    if (!isLocal(reporter)) {
      return;
    }
    try (ObjectStore store = fixture().open(location)) {
      for (String name : TRICKY_NAMES) {
        store.put(name, contentOf(name));
      }

      for (String after : Iterables.concat(TRICKY_NAMES, List.of("", "a", "a/", "a/3", "b0"))) {
        for (int limit : List.of(1, 4, 7, Integer.MAX_VALUE)) {
          List<String> expected =
              TRICKY_NAMES.stream().filter(name -> name.compareTo(after) > 0).limit(limit).toList();
          Call listing =
              () ->
                  assertThat(list(store, after, limit)).as("after '%s'", after).isEqualTo(expected);
          assertThat(new Scale(page, 1, 1).<Boolean>call(() -> succeeds(listing)))
              .as("the listing succeeds")
              .isTrue();
        }
      }
    }
  }

  @Test
  @TestsRule(ArchiveRules.B5)
  void storeOutlivesItsLastObject(TestReporter reporter) throws IOException {
    if (isLocal(reporter)) {
      try (ObjectStore store = fixture().open(location)) {
        store.put("c", contentOf("c"));
        store.delete("c");

        assertThat(list(store, "", 1)).isEmpty();
      }
    }
  }

  /** Puts and reads objects, and returns for each mark the names whose put had succeeded. */
  private List<Set<String>> work(String at, Trace trace) {
    List<Set<String>> stored = new ArrayList<>(List.of(Set.of()));
    trace.mark();
    var _ =
        succeeds(() -> {
          try (ObjectStore store = fixture().open(at)) {
            for (String name : NAMES) {
              if (succeeds(() -> store.put(name, contentOf(name)))) {
                stored.add(Sets.union(stored.getLast(), Set.of(name)));
                trace.mark();
                var _ = succeeds(() -> assertThat(store.get(name)).contains(contentOf(name)));
              }
            }
          }
        });
    return stored;
  }

  private void cutPower(Recording recording, List<Cut> cuts, List<Set<String>> stored)
      throws IOException {
    for (Cut cut : cuts) {
      String image = newLocation();
      recording.writeImage(cut, cut.moment(), false, directoryOf(image));
      requireWhole(image, stored.get(cut.mark()), cut);
    }
  }

  private void requireWhole(String at, Set<String> stored, Object event) throws IOException {
    try (ObjectStore store = fixture().open(at)) {
      List<String> listed = list(store, "", Integer.MAX_VALUE);
      assertThat(listed).as("the objects after %s", event).isSubsetOf(NAMES);
      assertThat(stored).as("the acknowledged objects after %s", event).isSubsetOf(listed);
      for (String name : listed) {
        assertThat(store.get(name)).as("'%s' after %s", name, event).contains(contentOf(name));
      }
    }
  }

  private boolean isLocal(TestReporter reporter) {
    boolean local = fixture().findDirectory(location).isPresent();
    if (!local) {
      Remark.NOT_APPLICABLE.publish(reporter, "tests of local files");
    }
    return local;
  }

  private boolean isTraceable(TestReporter reporter) {
    if (!isLocal(reporter)) {
      return false;
    }
    Optional<String> obstacle = Trace.findObstacle();
    if (obstacle.isPresent()) {
      throw Remark.NOT_TRIED.abort("disk faults and power cuts (" + obstacle.get() + ")");
    }
    return true;
  }

  private Rehearsal rehearse() throws IOException {
    Rehearsal first = record();
    // A trace learns that it must watch mapped files only when one has been synced.
    return first.recording.cuts().isEmpty() ? record() : first;
  }

  private Rehearsal record() throws IOException {
    String traced = newLocation();
    try (Trace trace = Trace.start(directoryOf(traced))) {
      List<Set<String>> stored = work(traced, trace);
      return new Rehearsal(trace.finish(), stored);
    } catch (UntraceableException e) {
      throw Remark.NOT_TRIED.abort("disk faults and power cuts (" + e.getMessage() + ")");
    }
  }

  private String newLocation() {
    return location + "-" + stores++;
  }

  private Path directoryOf(String at) throws IOException {
    return Files.createDirectories(fixture().findDirectory(at).orElseThrow());
  }

  private static Bytes contentOf(String name) {
    return Bytes.utf8(name.repeat(300));
  }

  private static List<String> list(ObjectStore store, String after, int limit) throws IOException {
    List<String> names = new ArrayList<>();
    store.list("", after, name -> names.add(name) && names.size() < limit);
    return names;
  }

  /** The contract allows an {@link IOException} that names its cause, and no other exception. */
  private static boolean succeeds(Call call) {
    try {
      call.run();
      return true;
    } catch (IOException e) {
      assertThat(e).message().isNotBlank();
      return false;
    }
  }
}
