// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.EtcdFiles;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.NewDirectory;
import io.cairn.kernel.snapshot.BulkLoader;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.OfflineEngine;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.restore.Restoration;
import io.cairn.restore.RestoredRows;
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
 * Creates the data directory for a member of a restored cluster. If the restore fails with an
 * error, the directory is removed. If the process crashes, the incomplete directory remains, but
 * the server refuses to start with it ({@link NewDirectory}).
 */
public final class RestoredMember {
  /** Writes the restored content. */
  @FunctionalInterface
  public interface Filling {
    Restoration.Content fill(BulkLoader.Target target) throws IOException;
  }

  /** What a server or the file system leaves in a data directory. A restore keeps it. */
  private static final List<String> LEFTOVERS =
      List.of("discovery", "fixtures", "lost+found", OfflineEngine.NATIVES, "repairs", "restoring");

  private final ClusterFounding founding;
  private final EventLog log;
  private final ProgressLine progress;
  private final ClusterFounding.Founders founders;
  private final String backendName;
  private final StorageBackend backend;
  private final Path dataDir;
  private final Optional<Path> walDir;
  private final FileDisk disk;

  /**
   * Describes the member to create.
   *
   * @param backend empty for the server's default, as is {@code consensus}
   */
  public record Target(
      ClusterFounding.Origin origin,
      Path dataDir,
      Optional<Path> walDir,
      String backend,
      String consensus,
      Optional<Path> pluginsDir) {}

  /** Validates {@code target}. The directory is not created yet. */
  public RestoredMember(
      Target target,
      BackendSource backends,
      ClusterFounding founding,
      EventLog log,
      ProgressLine progress)
      throws ToolException {
    this.founding = founding.withConsensus(target.consensus(), target.pluginsDir());
    this.log = log;
    this.progress = progress;
    this.founders = founding.decide(target.origin());
    this.backend = backends.require(target.backend(), target.pluginsDir());
    this.backendName = target.backend().isEmpty() ? backend.descriptor().name() : target.backend();
    this.dataDir = target.dataDir();
    this.walDir = target.walDir();
    this.disk = new FileDisk(dataDir.toAbsolutePath());
    refuseContent("data-dir", dataDir);
    founding.checkPlace("data-dir", dataDir, log);
    if (walDir.isPresent()) {
      refuseContent("wal-dir", walDir.get());
      founding.checkPlace("wal-dir", walDir.get(), log);
    }
  }

  /**
   * Reads {@code engine} back, and checks that it holds exactly {@code content}. {@code place} is
   * the engine's location, for use in error messages.
   */
  public static void compare(
      StorageEngine engine, Restoration.Content content, String place, ProgressLine progress) {
    ProgressLine.Step comparing = progress.rows("comparing", content.rows());
    if (!Restoration.checksum(engine, (rows, _) -> comparing.at(rows)).equals(content.checksum())) {
      throw new IllegalStateException(
          "the storage in '"
              + place
              + "' returned different data than was written; check the disk");
    }
    comparing.end();
  }

  public Path dataDir() {
    return dataDir;
  }

  public String backendName() {
    return backendName;
  }

  /** Returns the first entries of the new cluster's log, one for each founding member. */
  public List<ConfigurationChange> founders() {
    return founders.members().stream()
        .map(member ->
            MemberChange.ofInitialMember(member.id(), member.name(), member.peerUrls()).encode())
        .toList();
  }

  /**
   * Creates the data directory, and returns a summary of what {@code filling} has written to the
   * engine.
   */
  public Restoration.Content create(Filling filling) throws IOException, ToolException {
    boolean existed = disk.exists("");
    boolean makesWalDir = walDir.isPresent() && !Files.exists(walDir.get());
    try (DirectoryLock _ = lock()) {
      requireUntouched();
      try {
        return write(filling);
      } catch (IOException | ToolException | RuntimeException failure) {
        discard(existed, makesWalDir, failure);
        throw failure;
      }
    }
  }

  /** Refuses a directory that has content, because a failed restore would delete it. */
  private static void refuseContent(String option, Path directory) throws ToolException {
    if (!Files.exists(directory)) {
      return;
    }
    String refusal = option + " \"" + directory + "\" not empty or could not be read";
    try {
      Optional<String> content = findContent(directory);
      if (content.isPresent()) {
        throw new ToolException(
            refusal
                + ": it holds "
                + EtcdFiles.find(directory).orElse("'" + content.get() + "'")
                + "; stop any member that uses it and move its contents away,"
                + " or choose another directory");
      }
    } catch (IOException e) {
      throw new ToolException(refusal + ": " + FileFailure.describe(e), e);
    }
  }

  /** A start that was refused leaves the directory {@code member} with only its lock. */
  private static Optional<String> findContent(Path directory) throws IOException {
    Path member = directory.resolve(MemberDirectory.MEMBER);
    boolean isUnused = Files.isDirectory(member) && List.of("LOCK").containsAll(list(member));
    return list(directory).stream()
        .filter(name -> !LEFTOVERS.contains(name))
        .filter(name -> !(isUnused && name.equals(MemberDirectory.MEMBER)))
        .findFirst();
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  /**
   * Takes the same directory lock as a running member. The lock is needed because reading a large
   * backup takes minutes, and a server or another restore may have started in the directory
   * meanwhile.
   */
  private DirectoryLock lock() throws IOException {
    disk.createDirectories(MemberDirectory.MEMBER);
    try {
      return DirectoryLock.acquire(disk.resolve(MemberDirectory.MEMBER));
    } catch (StorageException.Failed failure) {
      // Remove empty directories, which would block the next attempt.
      if (disk.list(MemberDirectory.MEMBER).isEmpty()) {
        disk.remove(MemberDirectory.MEMBER);
      }
      throw failure;
    }
  }

  private void requireUntouched() throws IOException, ToolException {
    if (findContent(dataDir).isPresent()) {
      throw new ToolException(
          ("data-dir \"%s\" was empty, but another process has written to it since; it "
                  + "was left unchanged")
              .formatted(dataDir));
    }
  }

  private Restoration.Content write(Filling filling) throws IOException, ToolException {
    NewDirectory directory = newDirectory();
    Restoration.Content content = fill(filling, directory.begin());
    List<Long> voters = founders.members().stream().map(Member::id).toList();
    MemberIdentity identity =
        new MemberIdentity(
            backendName,
            MemberIds.ofRestoredCluster(voters, content.digest()),
            founders.self(),
            new SecureRandom().nextLong(),
            1);
    if (walDir.isPresent()) {
      founding.placeLog(dataDir, disk, walDir.get());
    }
    beginLog(
        identity,
        new AppliedPoint(voters.size(), Restoration.TERM, new Configuration(voters, List.of())));
    directory.complete(identity);
    syncParent();
    for (Member member : founders.members()) {
      log.info(
          "added member",
          field("cluster-id", MemberIds.text(identity.clusterId())),
          field("local-member-id", MemberIds.text(identity.memberId())),
          field("added-peer-id", MemberIds.text(member.id())),
          field("added-peer-peer-urls", member.peerUrls()));
    }
    return content;
  }

  /**
   * Creates the log. The log's own errors report only the cause, so this method adds the directory
   * to the message.
   */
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
      remove(OfflineEngine.NATIVES);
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

  private Restoration.Content fill(Filling filling, String directory) throws IOException {
    Restoration.Content content;
    if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
      try (RestoredRows rows = RestoredRows.create(disk, directory)) {
        content = filling.fill(new BulkLoader.Target(rows::write, () -> {}));
        rows.finish();
      }
      ProgressLine.Step comparing = progress.rows("comparing", content.rows());
      RestoredRows.load(disk, directory, batch -> comparing.add(batch.size()));
      comparing.end();
      return content;
    }
    try (StorageEngine engine = OfflineEngine.open(disk, backend, directory)) {
      content = filling.fill(BulkLoader.Target.of(engine));
    }
    // Reopen the engine, so that the comparison sees what the member will see at its first start.
    try (StorageEngine engine = OfflineEngine.open(disk, backend, directory)) {
      compare(engine, content, directory, progress);
    }
    return content;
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
