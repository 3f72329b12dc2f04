// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.NewDirectory;
import io.cairn.kernel.restore.Backup;
import io.cairn.kernel.restore.Restoration;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the data directory of a member of a new cluster from a backup.
 *
 * <p>The whole backup is read and verified before the directory is created. A crash leaves a
 * directory that refuses to start ({@link NewDirectory}); a failure leaves nothing.
 */
final class SnapshotRestore {

  private final BackendSource backends;
  private final ClusterFounding founding;
  private final EventLog log;
  private final ProgressLine progress;

  /**
   * The arguments of a restore.
   *
   * @param file the backup
   * @param walDir the log's directory, if it is not in the data directory
   * @param bump the number to add to the revision, 0 for none
   */
  record Request(
      String file,
      Path dataDir,
      Optional<Path> walDir,
      String backend,
      Optional<Path> pluginsDir,
      ClusterFounding.Origin origin,
      boolean skipHashCheck,
      long bump) {}

  SnapshotRestore(
      BackendSource backends, ClusterFounding founding, EventLog log, ProgressLine progress) {
    this.backends = backends;
    this.founding = founding;
    this.log = log;
    this.progress = progress;
  }

  void run(Request request) throws ToolException {
    ClusterFounding.Founders founders = founding.decide(request.origin());
    List<ConfigurationChange> entries =
        founders.members().stream()
            .map(member ->
                MemberChange.ofInitialMember(member.id(), member.name(), member.peerUrls())
                    .encode())
            .toList();
    StorageBackend backend = backend(request);
    FileDisk disk = new FileDisk(request.dataDir().toAbsolutePath());
    refuseContent("data-dir", request.dataDir());
    if (request.walDir().isPresent()) {
      refuseContent("wal-dir", request.walDir().get());
    }
    log.info(
        "restoring snapshot",
        field("path", request.file()),
        field("data-dir", request.dataDir().toString()),
        field("backend", request.backend()));
    try (BackupFile file = BackupFile.open(request.file())) {
      progress.plan(request.skipHashCheck() ? 3 : 4);
      Backup backup =
          Backup.open(
              request.skipHashCheck()
                  ? DatabaseReader.open(file)
                  : reading(file, "verifying", () -> DatabaseReader.openVerified(file)));
      judge(backup);
      Restoration restoration = new Restoration(backup, entries, request.bump());
      Restoration.Content content =
          reading(file, "checking", () -> restoration.check((_, _) -> {}));
      long clusterId =
          MemberIds.ofRestoredCluster(
              founders.members().stream().map(Member::id).toList(), content.digest());
      MemberIdentity identity =
          new MemberIdentity(
              request.backend(), clusterId, founders.self(), new SecureRandom().nextLong(), 1);
      new Making(disk, request.dataDir(), request.walDir(), backend)
          .make(restoration, content, identity, point(founders));
      report(request, founders, identity, content);
    } catch (BackupException e) {
      throw new ToolException(e.getMessage(), e);
    } catch (IOException e) {
      throw new ToolException(
          "cannot restore '" + request.file() + "': " + FileFailure.describe(e), e);
    } catch (StorageException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  /** Runs a step whose progress is the part of {@code file} that it has read. */
  private <T> T reading(BackupFile file, String name, Reading<T> reading) throws IOException {
    ProgressLine.Step step = progress.bytes(name, file.size());
    file.onRead(step::add);
    T result = reading.run();
    file.onRead(_ -> {});
    step.end();
    return result;
  }

  private interface Reading<T> {
    T run() throws IOException;
  }

  /** The applied point of a member that has applied the entries that add the founders. */
  private static AppliedPoint point(ClusterFounding.Founders founders) {
    List<Long> voters = founders.members().stream().map(Member::id).toList();
    return new AppliedPoint(voters.size(), Restoration.TERM, new Configuration(voters, List.of()));
  }

  private StorageBackend backend(Request request) throws ToolException {
    StorageBackend backend = backends.require(request.backend(), request.pluginsDir());
    if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
      throw new ToolException(
          "the backend '"
              + request.backend()
              + "' keeps no data when a member stops, so nothing can be restored into it");
    }
    return backend;
  }

  /** A failed restore empties the directories, so they must be empty beforehand. */
  private static void refuseContent(String option, Path directory) throws ToolException {
    if (!Files.exists(directory)) {
      return;
    }
    String refusal = option + " \"" + directory + "\" not empty or could not be read";
    try (Stream<Path> content = Files.list(directory)) {
      if (content.findAny().isPresent()) {
        throw new ToolException(refusal + "; choose another directory, or empty this one");
      }
    } catch (IOException e) {
      throw new ToolException(refusal + ": " + FileFailure.describe(e), e);
    }
  }

  /** Logs the parts of a backup that are not restored, or need the operator's attention. */
  private void judge(Backup backup) {
    if (!backup.unknownBuckets().isEmpty()) {
      log.warn("buckets are not restored", field("buckets", backup.unknownBuckets()));
    }
    if (!backup.alarms().isEmpty()) {
      log.warn(
          "the backup has active alarms; clear them with 'etcdctl alarm disarm'",
          field("alarms", backup.alarms().stream().map(alarm -> alarm.kind().name()).toList()));
    }
  }

  private void report(
      Request request,
      ClusterFounding.Founders founders,
      MemberIdentity identity,
      Restoration.Content content) {
    for (Member member : founders.members()) {
      log.info(
          "added member",
          field("cluster-id", MemberIds.text(identity.clusterId())),
          field("local-member-id", MemberIds.text(identity.memberId())),
          field("added-peer-id", MemberIds.text(member.id())),
          field("added-peer-peer-urls", member.peerUrls()));
    }
    log.info(
        "restored snapshot",
        field("path", request.file()),
        field("data-dir", request.dataDir().toString()),
        field("backend", request.backend()),
        field("revision", content.revision()),
        field("compact-revision", content.compactRevision()));
  }

  /** Writes the directory. */
  private final class Making {
    private final FileDisk disk;
    private final Path dataDir;
    private final Optional<Path> walDir;
    private final StorageBackend backend;

    Making(FileDisk disk, Path dataDir, Optional<Path> walDir, StorageBackend backend) {
      this.disk = disk;
      this.dataDir = dataDir;
      this.walDir = walDir;
      this.backend = backend;
    }

    void make(
        Restoration restoration,
        Restoration.Content content,
        MemberIdentity identity,
        AppliedPoint point)
        throws IOException, ToolException {
      boolean existed = disk.exists("");
      boolean makesWalDir = walDir.isPresent() && !Files.exists(walDir.get());
      try (DirectoryLock _ = lock()) {
        requireUntouched();
        try {
          write(restoration, content, identity, point);
        } catch (IOException | ToolException | RuntimeException failure) {
          discard(existed, makesWalDir, failure);
          throw failure;
        }
      }
    }

    /**
     * Locks the directory as a member does. Reading a large backup takes minutes, in which a server
     * may have been started here, or another restore.
     */
    private DirectoryLock lock() throws IOException {
      disk.createDirectories(MemberDirectory.MEMBER);
      try {
        return DirectoryLock.acquire(disk.resolve(MemberDirectory.MEMBER));
      } catch (StorageException.Failed failure) {
        // Empty directories would block the next attempt.
        if (disk.list(MemberDirectory.MEMBER).isEmpty()) {
          disk.remove(MemberDirectory.MEMBER);
        }
        throw failure;
      }
    }

    private void requireUntouched() throws IOException, ToolException {
      if (!disk.list("").equals(List.of(MemberDirectory.MEMBER))
          || !disk.list(MemberDirectory.MEMBER).equals(List.of("LOCK"))) {
        throw new ToolException(
            ("data-dir \"%s\" was empty, but another process has written to it since; it "
                    + "was left unchanged")
                .formatted(dataDir));
      }
    }

    private void write(
        Restoration restoration,
        Restoration.Content content,
        MemberIdentity identity,
        AppliedPoint point)
        throws IOException, ToolException {
      NewDirectory directory = newDirectory();
      String folder = directory.begin();
      fill(restoration, content, folder);
      if (walDir.isPresent()) {
        founding.placeLog(dataDir, disk, walDir.get());
      }
      beginLog(identity, point);
      directory.complete(identity);
      syncParent();
    }

    /** Adds the directory to the error, because the log reports only the cause. */
    private void beginLog(MemberIdentity identity, AppliedPoint point) throws ToolException {
      try {
        founding.beginLog(disk, identity, point, log);
      } catch (ToolException e) {
        throw new ToolException(
            "cannot restore into '" + walDir.orElse(dataDir) + "': " + e.getMessage(), e);
      }
    }

    private NewDirectory newDirectory() {
      return new NewDirectory(disk, new MemberDirectory(disk, dataDir.toString()));
    }

    /** Removes what this restore has written. */
    private void discard(boolean existed, boolean makesWalDir, Exception failure) {
      try {
        newDirectory().discard();
        remove(StoppedMember.NATIVES);
        if (!existed) {
          disk.remove("");
        }
        if (makesWalDir) {
          var _ = Files.deleteIfExists(walDir.orElseThrow());
        }
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }

    private void fill(Restoration restoration, Restoration.Content content, String folder)
        throws IOException {
      ProgressLine.Step restoring = progress.rows("restoring", content.rows());
      try (StorageEngine engine = StoppedMember.open(disk, backend, folder)) {
        if (!restoration.fill(engine, (rows, _) -> restoring.at(rows)).equals(content)) {
          throw new BackupException("the file changed while it was read; restore again");
        }
      }
      restoring.end();
      // Reopened, to compare the content that the first start will find.
      ProgressLine.Step comparing = progress.rows("comparing", content.rows());
      try (StorageEngine engine = StoppedMember.open(disk, backend, folder)) {
        if (!Restoration.digest(engine, (rows, _) -> comparing.at(rows)).equals(content.digest())) {
          throw new IllegalStateException(
              "the storage in '"
                  + folder
                  + "' returned different data than was written; check the disk");
        }
      }
      comparing.end();
    }

    private void remove(String path) throws IOException {
      for (String name : disk.list(path)) {
        remove(path + "/" + name);
      }
      disk.remove(path);
    }

    private void syncParent() throws IOException {
      Path parent = dataDir.toAbsolutePath().getParent();
      if (parent != null) {
        new FileDisk(parent).syncDirectory("");
      }
    }
  }
}
