// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.apply.Recovery;
import io.cairn.kernel.apply.ReplicatedState;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.index.DroppedRecords;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexWriter;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.snapshot.RandomWrites;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.PutRequest;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ImageTest {
  private static final ImageLocation.Owner OWNER = new ImageLocation.Owner(1, 2, 3, 1);
  private static final List<String> ONLY_OWN_FILES = List.of("CURRENT", "CURRENT.check", "FORMAT");

  private interface Scenario {
    void run(ImagedMember member) throws IOException;
  }

  /** The reasons for which the loader has ignored an image. */
  private final List<String> reasons = new ArrayList<>();

  private final EventLog log =
      new VirtualLog(event ->
          event.fields().stream()
              .filter(field -> field.name().equals("reason"))
              .forEach(field -> reasons.add(String.valueOf(field.value()))));

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void imageAndNewerRecordsEqualAScanOfTheEngine(long seed) {
    Random random = new Random(seed);
    RandomWrites writes = new RandomWrites(seed);
    int[] loaded = {0};
    with(member -> {
      Runnable compare = () -> loaded[0] += load(member.disk.files, member.crashed(random)) ? 1 : 0;
      member.fill("key-2");
      member.disk.beforeSync = () -> writeDuringImage(member.run, random);
      for (int round = 0; round < Integer.getInteger("cairn.image.rounds", 25); round++) {
        writes.run(member.run, random.nextInt(20));
        if (random.nextInt(4) == 0) {
          // An old compact revision leaves the image usable.
          member.run.compact(member.run.compactRevision() + 1 + random.nextInt(5), false);
        }
        compare.run();
        member.run.time.passMillis(random.nextInt(2_000));
        compare.run();
        switch (random.nextInt(8)) {
          case 0, 1 -> member.crash(random, true);
          case 2 -> member.crash(random, false);
          case 3 -> member.restart();
          default -> {}
        }
      }
      member.disk.beforeSync = () -> {};
      // If an image omitted a record, that record would stay in the engine forever.
      member.run.put("last", "v", 0);
      member.run.compact(member.run.revision(), true);
      assertThat(member.engine().records()).isEqualTo(member.run.content(0).size());
    });

    assertThat(loaded[0]).as("images loaded").isPositive();
    // Only an image that was saved at shutdown can be torn, and only a compaction makes one
    // unusable.
    assertThat(reasons)
        .allMatch(reason -> reason.matches(".*(last compaction|format|header|frame).*"));
  }

  /** The kernel of R5 wrote the file, after the same calls of an {@link ImagedMember}. */
  @Test
  void imageOfR5EqualsAScanOfTheEngine() {
    with(member -> {
      member.fill("a");
      member.fill("b");
      member.fill("a");
      var _ = member.run.kernel.lease().grant(Caller.LOCAL, 7, 600);
      member.run.put("leased", "v", 7);
      member.run.delete(KeyRange.prefix(Bytes.utf8("a1")));
      member.run.delete(KeyRange.prefix(Bytes.utf8("b2")));
      member.fill("b2");
      member.awaitImage();
      VirtualDisk disk = new VirtualDisk();
      try (InputStream image = ImageTest.class.getResourceAsStream("r5.index")) {
        disk.replace(ImageLocation.PATH, image.readAllBytes());
      }

      assertThat(load(disk, member.engine())).as("%s", reasons).isTrue();
    });
  }

  @Test
  void damagedImageIsIgnoredEvenIfItsRemovalFails() {
    VirtualDisk disk = new VirtualDisk();
    disk.replace(ImageLocation.PATH, new byte[100]);
    disk.failSyncs(true);
    ImageLocation location = new ImageLocation(disk, OWNER);

    assertThat(ImageLoader.load(location, new CrashingEngine(), Long.MAX_VALUE, log)).isNull();
  }

  @Test
  void startAfterAPowerFailureUsesTheImage() {
    with(member -> {
      member.fill("a");
      member.awaitImage();
      member.disk.syncDirectory(MemberDirectory.MEMBER);
      member.run.delete(KeyRange.prefix(Bytes.utf8("a1")));
      List<KeyValue> before = member.run.content(0);

      member.crash(new Random(1), true);

      assertThat(member.run.logged).contains(ImagedMember.LOADED);
      assertThat(member.run.content(0)).isEqualTo(before);
    });
  }

  @Test
  void stopSavesAnImageThatIsDue() {
    with(member -> {
      member.fill("a");
      assertThat(member.hasImage()).isFalse();

      member.restart();

      assertThat(member.run.logged).contains(ImagedMember.LOADED);
    });
  }

  @Test
  void smallStoreHasNoImage() throws IOException {
    try (ImagedMember member = new ImagedMember()) {
      member.fill("a");
      member.run.time.passMillis(60_000);
      member.restart();

      assertThat(member.disk.list(MemberDirectory.MEMBER)).isEqualTo(ONLY_OWN_FILES);
    }
  }

  @Test
  void imagesAreWrittenOnlyAfterChangesAndWithPauses() {
    with(member -> {
      member.run.time.passMillis(10_000);
      assertThat(member.run.logged).containsOnlyOnce(ImagedMember.SAVED);

      for (int i = 0; i < 12; i++) {
        member.fill("a" + i);
        member.run.time.passMillis(250);
      }

      assertThat(Collections.frequency(member.run.logged, ImagedMember.SAVED) - 1).isBetween(2, 3);
    });
  }

  @Test
  void slowImageIsFollowedByALongerPause() {
    with(member -> {
      member.disk.beforeWrite =
          () -> {
            member.disk.beforeWrite = () -> {};
            member.run.time.passMillis(2_000);
          };
      member.fill("a");
      assertThat(member.run.time.runUntil(member::hasImage, 60_000)).isTrue();

      member.fill("b");
      member.run.time.passMillis(9_000);
      assertThat(member.run.logged).containsOnlyOnce(ImagedMember.SAVED);

      member.awaitImage();
      assertThat(Collections.frequency(member.run.logged, ImagedMember.SAVED)).isEqualTo(2);
    });
  }

  @Test
  void compactionSinceTheImageIsRepeatedInTheIndex() {
    with(member -> {
      member.fill("a");
      member.fill("a");
      member.run.delete(KeyRange.prefix(Bytes.utf8("a1")));
      member.fill("b");
      member.awaitImage();
      VirtualDisk before = member.disk.files.copy();

      member.run.compact(member.run.revision() - 10, true);

      assertThat(load(before, member.engine())).isTrue();
    });
  }

  @Test
  void imageIsIgnoredAfterCompactionHasRemovedANewerDeletion() {
    with(member -> {
      member.fill("a");
      member.awaitImage();
      VirtualDisk before = member.disk.files.copy();
      member.run.delete(KeyRange.prefix(Bytes.utf8("a1")));
      member.run.put("b", "v", 0);

      member.run.compact(member.run.revision(), true);

      assertIgnored(before, member.engine(), "it is older than the last compaction");
    });
  }

  @Test
  void imageIsIgnoredIfTheEngineIsOlder() {
    with(member -> {
      member.fill("a");
      member.run.settle();
      CrashingEngine early = member.engine().crash(member.engine().commits());
      member.fill("a");
      member.run.settle();
      CrashingEngine uncompacted = member.engine().crash(member.engine().commits());

      member.run.compact(member.run.revision(), true);
      member.awaitImage();

      assertIgnored(
          member.disk.files, early, "the storage engine lacks the image's newest revisions");
      assertIgnored(
          member.disk.files, uncompacted, "the image is compacted further than the storage engine");
    });
  }

  @Test
  void imageOfAnotherHistoryIsIgnored() {
    with(member -> {
      member.fill("a");
      member.run.put("last", "v", 0);
      member.awaitImage();

      assertIgnored(
          member.disk.files, engineWith("a", "w"), "the storage engine has a different history");
      assertIgnored(
          member.disk.files,
          engineWith("b", "v"),
          "it has a key that differs from its record in the storage engine");
      assertThat(load(member.disk.files, engineWith("a", "v"))).isTrue();
    });
  }

  @Test
  void imageOfAnotherMemberOrEngineIsIgnored() {
    with(member -> {
      member.awaitImage();

      for (ImageLocation.Owner other :
          List.of(
              new ImageLocation.Owner(9, 2, 3, 1),
              new ImageLocation.Owner(1, 9, 3, 1),
              new ImageLocation.Owner(1, 2, 9, 1),
              new ImageLocation.Owner(1, 2, 3, 9))) {
        ImageLocation location = new ImageLocation(member.disk.files.copy(), other);
        assertThat(ImageLoader.load(location, member.engine(), Long.MAX_VALUE, log)).isNull();
      }

      assertThat(reasons).hasSize(4).containsOnly("it describes another storage engine");
    });
  }

  @Test
  void imageOfAFullIndexIsLoadedButOneFarAboveTheLimitIsIgnored() {
    with(member -> {
      member.fill("a");
      member.awaitImage();

      ImageLocation location = new ImageLocation(member.disk.files.copy(), OWNER);

      long bytes;
      try (KeyIndex index =
          Objects.requireNonNull(ImageLoader.load(location, member.engine(), Long.MAX_VALUE, log))
              .index()) {
        bytes = index.usedBytes();
      }

      Objects.requireNonNull(ImageLoader.load(location, member.engine(), bytes * 4 / 5, log))
          .index()
          .close();
      assertThat(ImageLoader.load(location, member.engine(), bytes / 2, log)).isNull();
      assertThat(reasons).containsExactly("it exceeds the memory limit of the key index");
    });
  }

  @Test
  void alteredOrTruncatedImageIsIgnored() {
    with(member -> {
      member.fill("a");
      member.awaitImage();
      byte[] image = member.disk.files.content(ImageLocation.PATH);
      int firstFrameEnd = ImageHeader.BYTES + 8 + ByteBuffer.wrap(image).getInt(ImageHeader.BYTES);
      List<byte[]> damaged = new ArrayList<>();
      for (int at = 0; at < image.length; at += at < ImageHeader.BYTES + 8 ? 1 : 499) {
        damaged.add(Arrays.copyOf(image, at));
        damaged.add(image.clone());
        damaged.getLast()[at] ^= (byte) (1 << (at % 8));
      }
      damaged.add(Arrays.copyOf(image, firstFrameEnd));
      damaged.add(Arrays.copyOf(image, image.length + 512));

      for (byte[] content : damaged) {
        VirtualDisk disk = new VirtualDisk();
        disk.replace(ImageLocation.PATH, content);
        assertThat(load(disk, member.engine())).isFalse();
      }

      assertThat(reasons).hasSameSizeAs(damaged).contains("the file is incomplete");
    });
  }

  @Test
  void failedWriteLeavesThePreviousImageAndIsRetriedLater() {
    with(member -> {
      member.awaitImage();
      member.disk.failsWrites = true;

      member.fill("a");
      member.awaitImage();

      assertThat(member.run.logged).filteredOn(line -> line.startsWith("cannot save")).hasSize(1);
      assertThat(member.disk.list(MemberDirectory.MEMBER))
          .containsExactly("CURRENT", "CURRENT.check", "FORMAT", "INDEX");
      assertThat(member.disk.files.openFiles()).isZero();
      assertThat(load(member.disk.files, member.engine())).isTrue();
      member.disk.failsWrites = false;
      member.run.logged.clear();
      member.run.time.passMillis(31_000);
      assertThat(member.run.logged).contains(ImagedMember.SAVED);
    });
  }

  @Test
  void imagesGiveWayWhenTheDiskFills() {
    with(member -> {
      member.awaitImage();
      member.disk.beforeSync = () -> member.disk.freeBytes = 1000;

      member.fill("a");
      member.awaitImage();

      assertThat(member.disk.list(MemberDirectory.MEMBER)).isEqualTo(ONLY_OWN_FILES);
      member.run.put("b", "v", 0);
    });
  }

  @Test
  void snapshotReplacesTheImage() {
    with(leader -> {
      leader.fill("a");
      leader.run.settle();
      VirtualDisk disk = new VirtualDisk();
      var _ = new MemberDirectory(disk, "data").create("memory", 1, 2, 3);
      EngineDirectories home = new EngineDirectories(disk, _ -> new CrashingEngine(), () -> 0);
      home.keepIndexImage(ImagedMember.IDENTITY);
      try (TestMember follower = TestMember.follower(new VirtualTime(), home.open(), home)) {
        follower.settle();
        assertThat(ownerOf(disk).engine()).isEqualTo(1);

        var _ = follower.receiveFrom(leader.run);
        follower.time.passMillis(2_000);

        assertThat(ownerOf(disk).engine()).isEqualTo(2);
      }
    });
  }

  private static ImageLocation.Owner ownerOf(Disk disk) throws IOException {
    try (DiskFile file = disk.open(ImageLocation.PATH)) {
      return ImageHeader.read(file).owner();
    }
  }

  private static void with(Scenario scenario) {
    var _ =
        ImagedMember.SMALL.call(() -> {
          try (ImagedMember member = new ImagedMember()) {
            scenario.run(member);
            return member;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static CrashingEngine engineWith(String prefix, String lastValue) throws IOException {
    try (ImagedMember other = new ImagedMember()) {
      other.fill(prefix);
      other.run.put("last", lastValue, 0);
      other.run.settle();
      return other.engine().crash(other.engine().commits());
    }
  }

  /** Changes keys between two frames. The requests complete without the lanes, which are busy. */
  private static void writeDuringImage(TestMember member, Random random) {
    for (int i = random.nextInt(6); i > 0; i--) {
      Bytes key = Bytes.utf8("key-" + random.nextInt(60) + "x".repeat(600 * random.nextInt(3)));
      KvService kv = member.kernel.kv();
      var _ =
          random.nextInt(3) == 0
              ? kv.delete(Caller.LOCAL, new DeleteRequest(KeyRange.prefix(key), false))
              : kv.put(Caller.LOCAL, PutRequest.of(key, Bytes.EMPTY));
    }
    if (random.nextInt(30) == 0) {
      member.compact(member.revision(), false);
    }
  }

  private void assertIgnored(VirtualDisk disk, CrashingEngine engine, String reason) {
    assertThat(load(disk, engine)).isFalse();
    assertThat(reasons.getLast()).isEqualTo(reason);
  }

  /**
   * Loads the image from a copy of the disk. An accepted image must yield the same index as a full
   * scan.
   */
  private boolean load(VirtualDisk original, CrashingEngine engine) {
    VirtualDisk disk = original.copy();
    ImageLoader.Loaded loaded =
        ImageLoader.load(new ImageLocation(disk, OWNER), engine, Long.MAX_VALUE, log);
    assertThat(disk.exists(ImageLocation.PATH)).isEqualTo(loaded != null);
    assertThat(disk.openFiles()).isZero();
    if (loaded == null) {
      return false;
    }
    try (KeyIndex fromImage = loaded.index();
        KeyIndex scanned = new KeyIndex()) {
      ReplicatedState.Registries registries =
          new ReplicatedState.Registries(
              new LeaseRegistry(), new MemberRegistry(), new AlarmRegistry(), AccessControl.open());
      Recovery.Recovered state =
          new Recovery(engine, scanned, registries, List.of()).run((_, _) -> {});
      assertThat(contentOf(fromImage, state)).isEqualTo(contentOf(scanned, state));
    }
    return true;
  }

  /**
   * Completes any unfinished compaction, as startup does, and returns every record of the index.
   */
  private static List<Object> contentOf(KeyIndex index, Recovery.Recovered state) {
    assertThat(index.published().revision()).isEqualTo(state.revision());
    IndexWriter writer = index.writer();
    if (state.compacted() < state.compactRevision()) {
      assertThat(writer.compaction(state.compactRevision()).step(1_000_000, (_, _, _) -> {}))
          .isFalse();
    }
    List<Object> content = new ArrayList<>();
    for (long at : new long[] {state.compactRevision(), state.revision()}) {
      for (IndexCursor keys = writer.scan(KeyRange.ALL, at); keys.next(); ) {
        content.add(
            List.of(
                keys.key(),
                keys.createRevision(),
                keys.modRevision(),
                keys.version(),
                keys.lease()));
      }
    }
    for (long lease = 1; lease < 20; lease++) {
      content.add(lease);
      assertThat(writer.allLeasedMatch(lease, content::add)).isTrue();
    }
    // A compaction beyond the newest revision reports all records that are not current.
    Set<Bytes> older = new TreeSet<>();
    DroppedRecords listing =
        (main, sub, tombstone) -> older.add(RevisionKey.encode(main, sub, tombstone));
    assertThat(writer.compaction(state.revision() + 1).step(1_000_000, listing)).isFalse();
    content.addAll(older);
    return content;
  }
}
