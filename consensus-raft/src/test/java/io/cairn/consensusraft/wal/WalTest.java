// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.wire.Binding;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.MemberStopped;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WalTest {
  private static final WalIdentity IDENTITY = new WalIdentity(1, 2, 3);
  private static final WalOptions OPTIONS = new WalOptions("wal", 16384, 2);

  private final VirtualDisk disk = new VirtualDisk();
  private final ManualLane background = new ManualLane();
  private long token;

  @Test
  void entriesTermVoteAndCommitAreRecovered() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1, 2, 3);
      wal.sync();
      wal.seal(2);
    }

    RecoveredLog found = open(0).recovered();

    assertThat(found.entries()).extracting(Entry::index).containsExactly(1L, 2L, 3L);
    assertThat(found.entries().getFirst()).isEqualTo(entry(1, 1));
    assertThat(found.hardState()).isEqualTo(new HardState(1, 7, 2));
    assertThat(found.lastIndex()).isEqualTo(3);
    assertThat(found.fresh()).isFalse();
  }

  @Test
  void onlyEntriesBehindTheAppliedIndexAreRead() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1, 2, 3);
      wal.sync();
    }

    RecoveredLog found = open(2).recovered();

    assertThat(found.entries()).extracting(Entry::index).containsExactly(3L);
    assertThat(found.lastIndex()).isEqualTo(3);
  }

  /** After a crash under load the commands could fill a small heap. */
  @Test
  void contentOfCommandsBeyondBoundIsLeftOnDisk() throws IOException {
    long two = 2L * entry(1, 1).weight();
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1, 2, 3, 4);
      wal.sync();
    }

    Wal wal = Wal.open(disk, OPTIONS, IDENTITY, background, VirtualLog.SILENT, 0, two - 1);

    assertThat(wal.recovered().entries())
        .extracting(Entry::isStored)
        .containsExactly(false, false, true, true);
    assertThat(wal.read(3, Long.MAX_VALUE)).containsExactly(entry(3, 1), entry(4, 1));
  }

  @Test
  void replacedEntryVoidsAllLaterOnes() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1, 2, 3);
      append(wal, 7, 2, 2);
      wal.sync();

      assertThat(wal.read(1, Long.MAX_VALUE)).containsExactly(entry(1, 1), entry(2, 2));
    }

    assertThat(open(0).recovered().entries()).containsExactly(entry(1, 1), entry(2, 2));
  }

  /** This case occurs on a slow disk, where persists queue up and share one sync. */
  @Test
  void entriesBehindSnapshotReplaceEarlierOnes() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1, 2, 3, 4, 5);
      SnapshotPoint point = new SnapshotPoint(3, 2, votersOf(2));
      wal.append(new Persist(++token, new HardState(2, 7, 3), point, 0, List.of()));
      append(wal, 7, 2, 4, 5);
      wal.sync();

      assertThat(wal.read(4, Long.MAX_VALUE)).containsExactly(entry(4, 2), entry(5, 2));
      assertThat(wal.termAt(5)).isEqualTo(2);
    }

    assertThat(open(3).recovered().entries()).containsExactly(entry(4, 2), entry(5, 2));
  }

  /**
   * The commit index of a persist covers the entries of that persist. A crash may leave the
   * replaced entries instead, and those must not be applied.
   */
  @Test
  void replacedEntriesThatCrashRestoresAreNotCommitted() throws IOException {
    Wal wal = open(0);
    append(wal, 7, 1, 1, 2, 3);
    wal.sync();
    List<Entry> replacements = List.of(entry(2, 2), entry(3, 2));
    // The new term is written first, in a batch of its own.
    crashAfterFirstWrite(wal, new Persist(++token, new HardState(2, 0, 3), null, 2, replacements));

    RecoveredLog found = open(0).recovered();

    assertThat(found.entries()).containsExactly(entry(1, 1), entry(2, 1), entry(3, 1));
    assertThat(found.hardState()).isEqualTo(new HardState(2, 0, 0));
  }

  @Test
  void entriesBeforeSnapshotThatCrashRestoresAreNotCommitted() throws IOException {
    Wal wal = open(0);
    append(wal, 7, 1, 1, 2, 3);
    wal.sync();
    // This persist shares its sync with that of the snapshot.
    wal.append(new Persist(++token, new HardState(2, 0, 0), null, 0, List.of()));
    SnapshotPoint point = new SnapshotPoint(9, 2, votersOf(2));
    crashAfterFirstWrite(wal, new Persist(++token, new HardState(2, 0, 9), point, 0, List.of()));

    assertThat(open(0).recovered().hardState()).isEqualTo(new HardState(2, 0, 0));
  }

  private void crashAfterFirstWrite(Wal wal, Persist persist) {
    disk.stopAfter(0);
    assertThatThrownBy(
            () -> {
              wal.append(persist);
              wal.sync();
            })
        .isInstanceOf(MemberStopped.class);
    disk.processDied();
  }

  /** An uncommitted binding from a deposed leader must be ignored after a restart. */
  @Test
  void bindingsBeforeSnapshotAreVoid() throws IOException {
    try (Wal wal = open(0)) {
      Entry binding = Entry.of(1, 1, EntryKind.BINDING, new Binding(2, 9).encode());
      wal.append(new Persist(++token, new HardState(1, 7, 0), null, 0, List.of(binding)));
      SnapshotPoint point = new SnapshotPoint(3, 2, votersOf(2));
      wal.append(new Persist(++token, new HardState(2, 7, 3), point, 0, List.of()));
      wal.sync();
    }

    assertThat(open(3).recovered().bindings()).isEmpty();
  }

  /** The log lane may record a snapshot before it gets to a compaction that was decided earlier. */
  @Test
  void compactionDecidedBeforeSnapshotKeepsMembershipOfSnapshot() throws IOException {
    Configuration ofSnapshot = Configuration.EMPTY.with(new Configuration.Member(2, false, 9));
    try (Wal wal = open(0)) {
      appendLarge(wal, 1, 1, null);
      // The next entry needs another segment, so the first one is not needed any more.
      appendLarge(wal, 2, 101, new SnapshotPoint(100, 2, ofSnapshot));
      wal.sync();

      wal.cut(1, votersOf(2));
      wal.sync();
    }

    assertThat(open(Long.MAX_VALUE).recovered().configuration()).isEqualTo(ofSnapshot);
  }

  private void appendLarge(Wal wal, long term, long index, @Nullable SnapshotPoint snapshot)
      throws IOException {
    Entry entry = Entry.of(index, term, EntryKind.COMMAND, Bytes.of(new byte[12_000]));
    wal.append(new Persist(++token, new HardState(term, 7, 0), snapshot, 0, List.of(entry)));
  }

  /** This case occurs when the process briefly runs out of file descriptors. */
  @Test
  void segmentThatCouldNotBeOpenedLeavesNoGap() throws IOException {
    long last;
    try (Wal wal = open(0)) {
      disk.failOpens(1);
      background.runAll();
      last = fillSegments(wal);
    }

    assertThat(open(0).recovered().lastIndex()).isEqualTo(last);
  }

  @Test
  void batchNeedsOneSync() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
      long before = disk.syncs();

      append(wal, 7, 1, 2, 3, 4, 5);
      wal.sync();
      wal.sync();

      assertThat(disk.syncs() - before).isEqualTo(1);
    }
  }

  @Test
  void segmentsArePreparedAheadAndRecycled() throws IOException {
    try (Wal wal = open(0)) {
      long index = 1;
      for (int i = 0; i < 2000; i++) {
        append(wal, 7, 1, index, index + 1, index + 2);
        index += 3;
        wal.sync();
        background.runAll();
        if (i % 100 == 99) {
          wal.cut(index - 1, votersOf(2));
        }
      }

      assertThat(wal.stalls()).isZero();
      assertThat(wal.cutIndex()).isGreaterThan(5000);
      assertThat(disk.paths()).hasSizeLessThan(30);
    }

    assertThat(open(0).recovered().cutIndex()).isGreaterThan(5000);
  }

  @Test
  void everyFileIsCachedInSmallPagesOncePerStart() throws IOException {
    Set<Object> small = new HashSet<>();
    InvocationHandler tracking =
        (_, method, arguments) -> {
          switch (method.getName()) {
            case "cacheInSmallPages" -> assertThat(small.add(arguments[0])).isTrue();
            case "remove" -> small.remove(arguments[0]);
            case "rename" -> {
              if (small.remove(arguments[0])) {
                small.add(arguments[1]);
              }
            }
            default -> {}
          }
          return method.invoke(disk, arguments);
        };
    var tracked =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, tracking);

    long index = 0;
    for (int start = 0; start < 2; start++) {
      small.clear();
      try (Wal wal = Wal.open(tracked, OPTIONS, IDENTITY, background, VirtualLog.SILENT, index)) {
        for (int i = 0; i < 1500; i++) {
          append(wal, 7, 1, ++index);
          wal.sync();
          background.runAll();
          // These are the prepared segments and the one that is being written.
          assertThat(small)
              .containsAll(
                  disk.paths().stream()
                      .filter(path -> path.endsWith(".wal"))
                      .sorted(Comparator.reverseOrder())
                      .limit(OPTIONS.readyMin() + 1)
                      .toList());
          if (i % 100 == 50) {
            wal.cut(index, votersOf(2));
          }
        }
      }
    }
  }

  @Test
  void recycledSegmentsRestoredByCrashAreRemoved() throws IOException {
    byte[] first;
    try (Wal wal = open(0)) {
      long last = fillSegments(wal);
      first = disk.content("wal/0000000000000001.wal");
      wal.cut(last, votersOf(2));
      wal.sync();
      background.runAll();
    }
    assertThat(disk.paths()).doesNotContain("wal/0000000000000001.wal");
    long cut;
    try (Wal wal = open(0)) {
      cut = wal.cutIndex();
    }

    // Simulate a missing or failed directory sync: one deleted segment reappears, but its successor
    // does not.
    disk.replace("wal/0000000000000001.wal", first);

    try (Wal wal = open(0)) {
      assertThat(wal.cutIndex()).isEqualTo(cut);
    }
    assertThat(disk.paths()).doesNotContain("wal/0000000000000001.wal");
  }

  @Test
  void failedRecyclingLeavesNoOtherSegmentBehind() throws IOException {
    long last;
    try (Wal wal = open(0)) {
      last = fillSegments(wal);
      wal.cut(last, votersOf(2));
      wal.sync();
      disk.failSyncs(true);
      background.runAll();
      disk.failSyncs(false);
    }

    assertThat(disk.openFiles()).isZero();
    assertThat(disk.paths()).doesNotContain("wal/0000000000000002.wal");
    assertThat(open(last).recovered().lastIndex()).isEqualTo(last);
  }

  @Test
  void spareFileOfAnotherSizeIsNotRecycled() throws IOException {
    open(0).close();
    disk.replace("wal/spare-torn", new byte[100]);
    long last;
    try (Wal wal = open(0)) {
      last = fillSegments(wal);
    }

    assertThat(disk.paths()).doesNotContain("wal/spare-torn");
    assertThat(open(0).recovered().lastIndex()).isEqualTo(last);
  }

  @Test
  void missingNeededSegmentIsNamed() throws IOException {
    try (Wal wal = open(0)) {
      fillSegments(wal);
    }
    disk.remove("wal/0000000000000002.wal");

    assertThatThrownBy(() -> open(0))
        .isInstanceOf(WalDamagedException.class)
        .hasMessageContainingAll("wal/0000000000000002.wal", "offset 0", "missing");
  }

  /**
   * Empty, preallocated segments follow the newest segment. They are the only evidence that it is
   * missing.
   */
  @Test
  void missingNewestSegmentIsNamed() throws IOException {
    String newest;
    try (Wal wal = open(0)) {
      fillSegments(wal);
      newest =
          disk.paths().stream()
              .filter(path -> path.endsWith(".wal") && disk.content(path)[4] != 0)
              .max(Comparator.naturalOrder())
              .orElseThrow();
    }
    disk.remove(newest);

    assertThatThrownBy(() -> open(0))
        .isInstanceOf(WalDamagedException.class)
        .hasMessageContaining(
            "in '" + newest + "' at offset 0: the file is missing, although a later");
  }

  @Test
  void missingSegmentBeforePreparedOnesIsDetected() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
      background.runAll();
    }
    disk.remove("wal/0000000000000001.wal");

    assertThatThrownBy(() -> open(0))
        .isInstanceOf(WalDamagedException.class)
        .hasMessageContaining("'wal/0000000000000001.wal'");
  }

  @Test
  void sealedLogWithLostEndIsRefusedWithFileAndOffset() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
      append(wal, 7, 1, 2);
      wal.sync();
      wal.seal(2);
    }
    byte[] bytes = disk.content("wal/0000000000000001.wal");
    int second = lastIndexOf(bytes, "entry 2".getBytes(StandardCharsets.UTF_8));
    bytes[second] ^= 1;
    disk.replace("wal/0000000000000001.wal", bytes);

    assertThatThrownBy(() -> open(0))
        .isInstanceOf(WalDamagedException.class)
        .hasMessageContaining("'wal/0000000000000001.wal' at offset");
  }

  @Test
  void unsealedTornWriteIsRemoved() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
      append(wal, 7, 1, 2);
      wal.sync();
    }
    byte[] bytes = disk.content("wal/0000000000000001.wal");
    int second = lastIndexOf(bytes, "entry 2".getBytes(StandardCharsets.UTF_8));
    bytes[second] ^= 1;
    disk.replace("wal/0000000000000001.wal", bytes);

    RecoveredLog found = open(0).recovered();

    assertThat(found.entries()).containsExactly(entry(1, 1));
    assertThat(found.tornBytes()).isPositive();
  }

  @Test
  void closedLogCreatesAndRenamesNoFiles() throws IOException {
    Wal wal = open(0);
    background.clear();
    long last = fillSegments(wal);
    wal.cut(last, votersOf(2));
    wal.sync();
    wal.close();
    List<String> left = disk.paths();

    background.runAll();

    assertThat(disk.paths()).isEqualTo(left);
    assertThat(disk.openFiles()).isZero();
  }

  @Test
  void refusedLogLeavesNoFileOpen() throws IOException {
    try (Wal wal = open(0)) {
      fillSegments(wal);
    }
    disk.remove("wal/0000000000000002.wal");
    background.clear();

    assertThatThrownBy(() -> open(0)).isInstanceOf(WalDamagedException.class);
    assertThatThrownBy(() -> Wal.begin(disk, OPTIONS, IDENTITY))
        .isInstanceOf(WalDamagedException.class);

    assertThat(disk.openFiles()).isZero();
  }

  /** The last segment in use holds only votes, so no entry in it shows what came before. */
  @ParameterizedTest(name = "compacted up to {0}")
  @ValueSource(longs = {0, 400})
  void anySubsetOfSegmentsIsRefusedUnlessNothingIsLost(long compacted) throws IOException {
    RecoveredLog whole;
    try (Wal wal = open(0)) {
      fillSegments(wal);
      wal.cut(compacted, Configuration.EMPTY);
      String newest =
          disk.paths().stream().filter(path -> path.endsWith(".wal")).toList().getLast();
      String prepared =
          "wal/" + WalFormat.fileName(Long.parseLong(newest.substring(4, 20), 16) + 1);
      for (long term = 2; !disk.exists(prepared); term++) {
        append(wal, 7, term);
        wal.sync();
        background.runAll();
      }
    }
    try (Wal wal = open(0)) {
      whole = wal.recovered();
    }
    List<String> segments = disk.paths().stream().filter(path -> path.endsWith(".wal")).toList();
    int opened = 0;

    // The caller detects a log without any segment: see Wal.exists.
    for (int kept = 1; kept < 1 << segments.size(); kept++) {
      VirtualDisk rest = new VirtualDisk();
      rest.createDirectories("wal");
      for (int i = 0; i < segments.size(); i++) {
        if ((kept >> i & 1) != 0) {
          copy(segments.get(i), rest);
        }
      }
      String left = rest.paths().toString();
      try (Wal wal = Wal.open(rest, OPTIONS, IDENTITY, new ManualLane(), VirtualLog.SILENT, 0)) {
        assertThat(wal.recovered().hardState()).as(left).isEqualTo(whole.hardState());
        assertThat(wal.recovered().entries()).as(left).isEqualTo(whole.entries());
        opened++;
      } catch (WalDamagedException refusal) {
        assertThat(refusal).as(left).hasMessageContaining("remove this member");
      }
    }

    assertThat(opened).as("with both prepared segments, the first, or none").isEqualTo(3);
  }

  private void copy(String path, VirtualDisk target) throws IOException {
    try (DiskFile from = disk.open(path);
        DiskFile to = target.create(path)) {
      ByteBuffer content = ByteBuffer.allocate(OPTIONS.segmentBytes());
      from.read(0, content);
      to.write(0, content.flip());
    }
  }

  /** The system would first read a page that a write covers only in part. */
  @Test
  void firstWriteToAPageCoversAllOfIt() throws IOException {
    int page = 4096;
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
      String path =
          disk.paths().stream()
              .filter(name -> name.endsWith(".wal"))
              .sorted()
              .findFirst()
              .orElseThrow();
      int next = (int) Math.ceilDiv(wal.writtenBytes(), page) * page;
      byte[] stale = new byte[page];
      Arrays.fill(stale, (byte) 1);
      try (DiskFile file = disk.open(path)) {
        file.write(next, ByteBuffer.wrap(stale));
      }

      while (wal.writtenBytes() <= next) {
        append(wal, 7, 1, wal.lastIndex() + 1);
        wal.sync();
      }

      assertThat(Arrays.copyOfRange(disk.content(path), (int) wal.writtenBytes(), next + page))
          .containsOnly(0);
    }
  }

  @Test
  void logOfAnotherMemberIsRefused() throws IOException {
    try (Wal wal = open(0)) {
      append(wal, 7, 1, 1);
      wal.sync();
    }

    assertThatThrownBy(() ->
            Wal.open(disk, OPTIONS, new WalIdentity(1, 2, 4), background, VirtualLog.SILENT, 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("belongs to");
  }

  private Wal open(long after) throws IOException {
    return Wal.open(disk, OPTIONS, IDENTITY, background, VirtualLog.SILENT, after);
  }

  /** Fills more than three segments; returns the last index. */
  private long fillSegments(Wal wal) throws IOException {
    long index = 0;
    while (disk.paths().stream().filter(path -> path.endsWith(".wal")).count() < 6) {
      append(wal, 7, 1, index + 1, index + 2, index + 3);
      index += 3;
      wal.sync();
      background.runAll();
    }
    return index;
  }

  private void append(Wal wal, long vote, long term, long... indexes) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (long index : indexes) {
      entries.add(entry(index, term));
    }
    wal.append(new Persist(++token, new HardState(term, vote, 0), null, 0, entries));
  }

  private static Entry entry(long index, long term) {
    return Entry.of(index, term, EntryKind.COMMAND, Bytes.utf8("entry " + index));
  }

  private static int lastIndexOf(byte[] bytes, byte[] wanted) {
    for (int at = bytes.length - wanted.length; at >= 0; at--) {
      if (Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
        return at;
      }
    }
    throw new AssertionError("not found");
  }
}
