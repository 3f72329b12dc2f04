// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.backendrocksdb.RocksDbBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.conformancetests.Seeds;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.backup.WrittenDatabase;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.snapshot.KernelCluster;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.virtualtime.VirtualTime;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Ages a cluster of three kernels, one of them on a real engine. That member must stay about as
 * small as a copy that is loaded from a backup, and a wrong record in it must be found. Also ages a
 * member near its quota, whose upkeep must write little and fit a small disk.
 */
@SuppressWarnings("NullAway.Init") // The test sets the fields from its arguments.
@Tag("soak")
final class AgingTest {
  private static final int JOBS = 6000;
  private static final int REPORTS = 40;

  /** These stay. They compress, and so hide no garbage. */
  private static final int DOCUMENTS = 170;

  private static final double FACTOR_MAX = 1.3;
  private static final long SLACK_BYTES = 2 << 20;
  private static final long SHRINKING_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private static final long QUOTA_BYTES = 16 << 20;
  private static final int OBJECT_BYTES = 1000;
  private static final int OBJECTS = 14_500;
  private static final int REWRITES_PER_MINUTE = 100;
  private static final int MINUTES = 18;

  @TempDir Path data;

  private final SoftAssertions softly = new SoftAssertions();
  private StorageBackend backend;
  private Random random;
  private KernelCluster cluster;
  private long agedId;
  private TestMember aged;
  private Path agedDirectory;
  private MemberIdentity identity;
  private long leases;

  static Stream<Arguments> stores() {
    return Seeds.ofThisRun()
        .limit(1)
        .flatMap(seed ->
            Stream.of(new RocksDbBackend(), new LmdbBackend(), new SqliteBackend())
                .limit(Boolean.getBoolean("cairn.exhaustive") ? 3 : 1)
                .map(backend -> Arguments.of(seed, backend.descriptor().name(), backend)));
  }

  @ParameterizedTest(name = "-Dcairn.seed={0} on {1}")
  @MethodSource("stores")
  void agedStoreIsSmallAndSound(long seed, String name, StorageBackend chosen) throws IOException {
    backend = chosen;
    random = new Random(seed);
    found(open(new MemoryBackend(), data));
    try {
      for (int i = 0; i < DOCUMENTS; i++) {
        cluster.leader.put("/documents/" + i, noise(100).repeat(1000), 0);
      }
      live(0);
      StorageEngine restored = restore(new MemoryBackend(), data);
      cluster.close();
      found(restored);
      live(1);
      long directoryBytes = bytesOf(agedDirectory);
      live(2);

      compareWithAFreshCopy(name.equals(RocksDbBackend.NAME), directoryBytes);
      // A second round, because one of the engine's routine merges may have come at the right time.
      for (int i = 0; i < REPORTS; i++) {
        putReport(i);
      }
      compact();
      deleteReports();
      compareWithAFreshCopy(name.equals(RocksDbBackend.NAME), directoryBytes);
      assertThat(cluster.corrupt()).as("false alarms").isEmpty();
      KernelCluster.falsify(aged, "/documents/" + random.nextInt(DOCUMENTS));
      compact();

      softly
          .assertThat(cluster.corrupt())
          .as("members with a wrong record")
          .containsExactly(agedId);
      softly.assertAll();
    } finally {
      cluster.close();
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0} on {1}")
  @MethodSource("stores")
  @EnabledOnOs(value = OS.LINUX, disabledReason = "/proc counts the written bytes")
  void storeNearItsQuotaWritesLittleAndFitsItsDisk(long seed, String name, StorageBackend chosen)
      throws IOException {
    random = new Random(seed);
    Path directory = Files.createTempDirectory(data, "full");
    try (BoundedMember member = new BoundedMember(open(chosen, directory), QUOTA_BYTES)) {
      for (int i = 0; i < OBJECTS; i++) {
        putObject(member, i);
      }
      member.compact();
      long before = writtenBytes();
      long peak = 0;

      for (int minute = 0; minute < MINUTES; minute += 6) {
        peak = Math.max(peak, wear(member, directory));
        peak = Math.max(peak, wearDuringABackup(member, directory));
        peak = Math.max(peak, wearDuringAJoin(member, directory));
      }

      long perMinute = (writtenBytes() - before) / MINUTES;
      long inUse = member.done(member.kernel.maintenance().status(Caller.LOCAL)).dbSizeInUse();
      assertThat(inUse).as("bytes in use").isBetween(QUOTA_BYTES / 10 * 9, QUOTA_BYTES);
      assertThat(perMinute).as("bytes written per compaction").isLessThan(QUOTA_BYTES / 2);
      long logBytes = name.equals(SqliteBackend.NAME) ? 48 << 20 : 0;
      assertThat(peak).as("directory").isLessThan(3 * QUOTA_BYTES + logBytes);
      member.done(member.kernel.maintenance().defragment(Caller.LOCAL));
      before = writtenBytes();
      member.done(member.kernel.maintenance().defragment(Caller.LOCAL));
      assertThat(writtenBytes() - before)
          .as("bytes written by a defragmentation that has nothing to free")
          .isLessThan(QUOTA_BYTES / 8);
    }
  }

  /** Rewrites scattered keys for two minutes, and returns the size of the directory. */
  private long wear(BoundedMember member, Path directory) {
    for (int minute = 0; minute < 2; minute++) {
      for (int i = 0; i < REWRITES_PER_MINUTE; i++) {
        putObject(member, random.nextInt(OBJECTS));
      }
      member.compact();
    }
    return bytesOf(directory);
  }

  private long wearDuringABackup(BoundedMember member, Path directory) {
    try (BackupStream backup = member.done(member.kernel.maintenance().backup(Caller.LOCAL))) {
      BackupStream.Chunk chunk = member.done(backup.next());
      long bytes = wear(member, directory);
      while (!chunk.last()) {
        chunk = member.done(backup.next());
      }
      return bytes;
    }
  }

  private long wearDuringAJoin(BoundedMember member, Path directory) {
    try (TestMember joiner =
            TestMember.follower(new VirtualTime(), new CrashingEngine(), new MemoryEngines());
        SnapshotSink sink = joiner.machine().receiveSnapshot();
        SnapshotSource source = member.kernel.transfers().send(sink.resumeFrom())) {
      // A snapshot holds a view only after its last full part of records.
      Bytes part;
      int parts = 0;
      do {
        part = Objects.requireNonNull(source.next());
        sink.accept(part);
      } while (++parts == 1 || part.length() >= 256 << 10);
      long revision = member.revision();
      long bytes = wear(member, directory);
      while ((part = source.next()) != null) {
        sink.accept(part);
      }
      var _ = sink.complete();
      sink.install();
      assertThat(joiner.revision()).as("the revision of the held view").isEqualTo(revision);
      return bytes;
    }
  }

  private void putObject(BoundedMember member, int number) {
    byte[] value = new byte[OBJECT_BYTES];
    random.nextBytes(value);
    member.put("/objects/" + number, value);
  }

  /** Counts the calls of all threads, including those of native libraries. */
  private static long writtenBytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/io")).stream()
        .filter(line -> line.startsWith("wchar:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }

  /** Starts a leader on {@code engine}, and lets two members join it by snapshots. */
  private void found(StorageEngine engine) throws IOException {
    cluster = new KernelCluster(engine, List.of());
    agedId = cluster.add();
    long witness = cluster.add();
    agedDirectory = Files.createTempDirectory(data, "aged");
    identity =
        new MemberDirectory(FileDisk.withoutSync(agedDirectory), "data")
            .create(backend.descriptor().name(), 1, agedId, 1);
    startAged();
    cluster.leader.settle();
    aged.receiveFrom(cluster.leader);
    cluster.start(witness, new CrashingEngine(), new MemoryEngines()).receiveFrom(cluster.leader);
  }

  private void startAged() throws IOException {
    FileDisk disk = FileDisk.withoutSync(agedDirectory);
    EngineDirectories engines =
        new EngineDirectories(disk, name -> open(backend, disk.resolve(name)), () -> 0);
    engines.keepIndexImage(identity);
    aged = cluster.start(agedId, engines.open(), engines);
  }

  /** Writes a generation of keys, wears it, and deletes the previous generation. */
  private void live(int generation) throws IOException {
    // A start may pack the index, so it comes before the wear.
    cluster.stop(agedId);
    startAged();
    TestMember leader = cluster.leader;
    leader.done(leader.kernel.lease().grant(Caller.LOCAL, ++leases, 90));
    List<String> jobs = new ArrayList<>();
    for (int i = 0; i < JOBS; i++) {
      jobs.add("/jobs/" + generation + "/" + (100_000 + i) + "/" + noise(50));
      leader.put(jobs.getLast(), noise(random.nextInt(100)), 0);
      if (i % (JOBS / REPORTS) == 0) {
        putReport(i);
      }
    }
    cluster.passMinutes(1);
    leader.delete(KeyRange.prefix(Bytes.utf8("/jobs/" + (generation - 1))));
    for (String job : jobs) {
      switch (random.nextInt(40)) {
        case 0 -> leader.delete(KeyRange.single(Bytes.utf8(job)));
        case 1 -> leader.put(job, noise(random.nextInt(500)), 0);
        case 2 -> leader.put(job, "expires", leases);
        default -> {}
      }
    }
    cluster.passMinutes(1);
    assertThat(leader.kernel.leases().count()).as("leases").isZero();
    compact();

    deleteReports();
  }

  private void putReport(int number) {
    cluster.leader.put("/reports/" + number, noise(random.nextInt(50_000, 250_000)), 0);
  }

  private void deleteReports() {
    cluster.leader.delete(KeyRange.prefix(Bytes.utf8("/reports/")));
    compact();
  }

  private void compact() {
    cluster.leader.put("/tick", "", 0);
    cluster.leader.compact(cluster.leader.revision(), false);
    cluster.passMinutes(2);
  }

  /** An engine that never shrinks its file must have reused the space of the earlier generation. */
  private void compareWithAFreshCopy(boolean shrinks, long earlierBytes) throws IOException {
    Path directory = Files.createTempDirectory(data, "fresh");
    try (TestMember fresh =
        TestMember.follower(new VirtualTime(), restore(backend, directory), new MemoryEngines())) {
      long directoryMax = allowed(shrinks ? bytesOf(directory) : earlierBytes);
      long inUseMax = allowed(store(fresh).engine().size().inUseBytes());
      long begun = System.nanoTime();
      long directoryBytes;
      long inUse;
      do {
        directoryBytes = bytesOf(agedDirectory);
        inUse = store(aged).engine().size().inUseBytes();
      } while ((directoryBytes >= directoryMax || inUse >= inUseMax)
          && System.nanoTime() - begun < SHRINKING_NANOS_MAX);

      softly.assertThat(directoryBytes).as("directory").isLessThan(directoryMax);
      softly.assertThat(inUse).as("bytes in use").isLessThan(inUseMax);
      softly
          .assertThat(
              (double) store(aged).index().publishedBytes() / store(fresh).index().publishedBytes())
          .as("index")
          .isLessThan(FACTOR_MAX);
      assertThat(aged.hash(0).hash()).isEqualTo(fresh.hash(0).hash());
    }
  }

  private StorageEngine restore(StorageBackend into, Path directory) throws IOException {
    TestMember leader = cluster.leader;
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupStream backup = leader.done(leader.kernel.maintenance().backup(Caller.LOCAL));
    BackupStream.Chunk chunk;
    do {
      chunk = leader.done(backup.next());
      file.writeBytes(chunk.data().toByteArray());
    } while (!chunk.last());
    DatabaseReader database =
        DatabaseReader.openVerified(WrittenDatabase.bytes(file.toByteArray()));
    StorageEngine engine = open(into, directory);
    new Restoration(Backup.open(database), List.of(), 0).fill(engine, (_, _) -> {});
    return engine;
  }

  private StorageEngine open(StorageBackend chosen, Path directory) {
    return chosen.open(new StorageOptions(directory, Tables.ALL, 64 << 20, data));
  }

  private String noise(int length) {
    return new String(random.ints(length, '!', '~').toArray(), 0, length);
  }

  private static long allowed(long bytes) {
    return (long) (bytes * FACTOR_MAX) + SLACK_BYTES;
  }

  private static StateStore store(TestMember member) {
    return member.kernel.published().state().store();
  }

  /** A file that a merge removes meanwhile counts as empty. */
  private static long bytesOf(Path path) {
    File[] files = path.toFile().listFiles();
    return files == null
        ? path.toFile().length()
        : Stream.of(files).mapToLong(file -> bytesOf(file.toPath())).sum();
  }
}
