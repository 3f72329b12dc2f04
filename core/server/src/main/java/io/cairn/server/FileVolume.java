// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.environment.EtcdFiles;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.member.StartRefusal;
import io.cairn.member.Volume;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A data directory in the file system. With {@code --wal-dir} the operator chooses the log's
 * directory, for example on a dedicated disk, and {@code member/wal} is a symbolic link to that
 * directory. Every reader finds the log through the link, even a server that is later started
 * without the option.
 */
final class FileVolume implements Volume {
  private final Path dataDir;
  private final Path link;
  private final Disk disk;
  private final Optional<Path> wanted;
  private Optional<DirectoryLock> lock = Optional.empty();

  FileVolume(Path dataDir, Disk disk, Optional<Path> walDir) {
    this.dataDir = dataDir;
    this.link = dataDir.resolve(MemberDirectory.WAL);
    this.disk = disk;
    this.wanted = walDir;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public String path() {
    return dataDir.toString();
  }

  @Override
  public void lock() {
    if (Files.exists(dataDir.resolve("snap/db"))
        && !Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
      throw new StartRefusal(
          "the directory '%s' was written by etcd. Leave etcd's files as they are, and give this member a --data-dir of its own"
              .formatted(dataDir));
    }
    lock = Optional.of(DirectoryLock.acquire(dataDir.resolve(MemberDirectory.MEMBER)));
  }

  void unlock() {
    lock.ifPresent(DirectoryLock::close);
  }

  /** The store may be etcd's. A first start that was refused leaves neither of these files. */
  @Override
  public boolean holdsStore(String path) {
    Path member = Path.of(path, MemberDirectory.MEMBER);
    return Files.exists(member.resolve("FORMAT")) || Files.exists(member.resolve("snap"));
  }

  @Override
  public String describe(IOException failure) {
    return FileFailure.describe(failure);
  }

  @Override
  public void prepareLog() throws IOException {
    refuseEtcdFiles();
    if (Files.isSymbolicLink(link) && !Files.isDirectory(link)) {
      throw new StartRefusal(
          "the log directory '%s' is missing; is its disk mounted?"
              .formatted(Files.readSymbolicLink(link)));
    }
    if (wanted.isEmpty()) {
      return;
    }
    Path target = wanted.get().toAbsolutePath().normalize();
    if (isLink(target)) {
      return; // This is the default location, which scripts for etcd often name.
    }
    if (Files.isDirectory(link)) {
      if (!Files.isDirectory(target) || !Files.isSameFile(link, target)) {
        if (Files.isDirectory(target) && hasSegments(target)) {
          throw new StartRefusal(
              "the member's log is in '%s', and --wal-dir=%s holds other log files; omit the option, or name a new directory"
                  .formatted(link.toRealPath(), wanted.get()));
        }
        throw new StartRefusal(
            ("the member's log is in '%s', not in --wal-dir=%s; omit the option, or "
                    + "move the files there and make '%s' a symbolic link to it")
                .formatted(link.toRealPath(), wanted.get(), link));
      }
      return;
    }
    var _ =
        Files.createDirectories(
            target,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    requireUnused(target);
    linkLog();
  }

  @Override
  public void linkLog() throws IOException {
    Path target = wanted.orElseThrow().toAbsolutePath().normalize();
    var _ = Files.createSymbolicLink(link, target);
    disk.syncDirectory(MemberDirectory.MEMBER);
  }

  @Override
  public StartRefusal missingLog() throws IOException {
    refuseEtcdFiles();
    String found;
    if (Files.isSymbolicLink(link)) {
      found =
          "'%s' has no log files; is its disk mounted? If the files have moved, make '%s' a symbolic link to their directory."
              .formatted(Files.readSymbolicLink(link), link);
    } else if (wanted.isPresent() && !isLink(wanted.get())) {
      found =
          ("'%s' has no log files; if the files are in --wal-dir=%s, replace the first"
                  + " path with a symbolic link to --wal-dir.")
              .formatted(link, wanted.get());
    } else {
      found = "'%s' has no log files.".formatted(link);
    }
    // The log may still be intact: its disk may be unmounted, or the link to its directory may be
    // missing or outdated.
    Optional<Path> other = wanted.filter(path -> !isLink(path));
    boolean mayBeElsewhere =
        isLogLinked()
            ? !Files.isDirectory(link)
                || (other.filter(Files::isDirectory).isPresent() && hasSegments(other.get()))
            : other.isPresent();
    return StartRefusal.missingLog(found, !mayBeElsewhere);
  }

  @Override
  public boolean isLogLinked() {
    return Files.isSymbolicLink(link);
  }

  /**
   * If the log names its owner, the failure counts as a lost log, and the cluster decides whether
   * that owner is this member.
   */
  @Override
  public void requireUnusedLog(StoppedMember stopped) throws IOException {
    if (findOrphanLog(stopped).isPresent()) {
      throw StartRefusal.logLost(
          "the data directory is empty, but --wal-dir=%s holds a log"
              .formatted(wanted.orElseThrow()));
    }
    if (isUnlinked()) {
      requireUnused(wanted.orElseThrow().toAbsolutePath().normalize());
    }
  }

  @Override
  public Optional<StoppedMember.LogOwner> findOrphanLog(StoppedMember stopped) throws IOException {
    refuseEtcdFiles();
    return isUnlinked()
        ? stopped.findLogOwner(new FileDisk(wanted.orElseThrow()), ".")
        : Optional.empty();
  }

  /** Options that were copied from etcd lead here, so this check precedes all other advice. */
  private void refuseEtcdFiles() throws IOException {
    for (Path directory : Stream.concat(wanted.stream(), Stream.of(link)).toList()) {
      Optional<String> found = EtcdFiles.find(directory);
      if (found.isPresent()) {
        throw new StartRefusal(
            "the log directory '%s' holds %s, which Cairn cannot use. Leave etcd's files as they are; omit --wal-dir and ETCD_WAL_DIR, or give this member a directory of its own"
                .formatted(directory.toRealPath(), found.get()));
      }
    }
  }

  private boolean isUnlinked() {
    return wanted.filter(Files::isDirectory).isPresent()
        && !Files.exists(link, LinkOption.NOFOLLOW_LINKS);
  }

  private boolean isLink(Path path) {
    return path.toAbsolutePath().normalize().equals(link.toAbsolutePath().normalize());
  }

  @Override
  public void removeLog(Predicate<String> isOfLog) throws IOException {
    for (String name : disk.list(MemberDirectory.WAL)) {
      if (isOfLog.test(name)) {
        disk.remove(MemberDirectory.WAL + "/" + name);
      }
    }
    if (Files.isDirectory(link)) {
      disk.syncDirectory(MemberDirectory.WAL);
    }
    if (Files.isSymbolicLink(link)) {
      disk.remove(MemberDirectory.WAL);
    }
  }

  /**
   * Fails if the directory contains another member's log segments. Other entries, such as {@code
   * lost+found}, are allowed.
   */
  private static void requireUnused(Path target) throws IOException {
    if (hasSegments(target)) {
      throw new StartRefusal(
          ("--wal-dir=%s holds the log of another member, or this member's data"
                  + " directory is missing; mount the data directory. If it is lost, remove the"
                  + " member and add it again with a new --wal-dir, or use --auto-rejoin")
              .formatted(target));
    }
  }

  private static boolean hasSegments(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.getFileName().toString().endsWith(".wal"));
    }
  }
}
