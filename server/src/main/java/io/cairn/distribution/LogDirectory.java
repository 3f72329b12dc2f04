// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The directory of the member's log. With {@code --wal-dir} the operator chooses the directory, for
 * example on a dedicated disk, and {@code member/wal} is a symbolic link to that directory. Every
 * reader finds the log through the link, even a server that is later started without the option.
 */
final class LogDirectory {
  private final Path link;
  private final Disk disk;

  LogDirectory(Path dataDir, Disk disk) {
    this.link = dataDir.resolve(MemberDirectory.WAL);
    this.disk = disk;
  }

  /**
   * Creates the symbolic link to a new member's log directory. For an existing member, checks the
   * link instead.
   *
   * @param wanted the directory that the operator has named, if any
   * @throws StartException if the log is elsewhere, or its directory is gone or in use
   */
  void prepare(Optional<Path> wanted) throws IOException, StartException {
    if (Files.isSymbolicLink(link) && !Files.isDirectory(link)) {
      throw new StartException(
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
        throw new StartException(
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
    linkTo(target);
  }

  /** Makes {@code directory} the log directory, whatever it contains. */
  void linkTo(Path directory) throws IOException {
    Path target = directory.toAbsolutePath().normalize();
    var _ = Files.createSymbolicLink(link, target);
    disk.syncDirectory(MemberDirectory.MEMBER);
  }

  /**
   * The error for a member that has run before but has no log. Such a member must not start,
   * because it has forgotten its votes and the entries that it acknowledged.
   *
   * @param wanted the directory that the operator has named, if any
   */
  StartException lost(Optional<Path> wanted) throws IOException {
    String found;
    if (Files.isSymbolicLink(link)) {
      found = "'%s' has no log files; is its disk mounted?".formatted(Files.readSymbolicLink(link));
    } else if (wanted.isPresent() && !isLink(wanted.get())) {
      found =
          ("'%s' has no log files; if the files are in --wal-dir=%s, replace the first"
                  + " path with a symbolic link to --wal-dir.")
              .formatted(link, wanted.get());
    } else {
      found = "'%s' has no log files.".formatted(link);
    }
    String message =
        "this member has run before, but its log is missing: "
            + found
            + " If the log is lost, remove the member from its cluster and add it again with an"
            + " empty data directory, or restore a backup if it is the only member";
    // The log may still be intact: its disk may be unmounted, or the link to its directory may be
    // missing.
    boolean mayBeElsewhere =
        isLinked() ? !Files.isDirectory(link) : wanted.isPresent() && !isLink(wanted.get());
    return mayBeElsewhere ? new StartException(message) : StartException.logLost(message);
  }

  /** Whether the log is in a directory that the operator has chosen. */
  boolean isLinked() {
    return Files.isSymbolicLink(link);
  }

  /**
   * Fails if the log directory chosen for a new member already contains a log. {@link #prepare}
   * makes the same check. If the log names its owner, the failure counts as a lost log, and the
   * cluster decides whether that owner is this member.
   */
  void requireUnused(Optional<Path> wanted, StoppedMember stopped)
      throws IOException, StartException {
    if (findOrphan(wanted, stopped).isPresent()) {
      throw StartException.logLost(
          "the data directory is empty, but --wal-dir=%s holds a log"
              .formatted(wanted.orElseThrow()));
    }
    if (isUnlinked(wanted)) {
      requireUnused(wanted.orElseThrow().toAbsolutePath().normalize());
    }
  }

  /** Returns the owner of a log in {@code wanted} to which the data directory has no link. */
  Optional<StoppedMember.LogOwner> findOrphan(Optional<Path> wanted, StoppedMember stopped)
      throws IOException {
    return isUnlinked(wanted)
        ? stopped.findLogOwner(new FileDisk(wanted.orElseThrow()), ".")
        : Optional.empty();
  }

  private boolean isUnlinked(Optional<Path> wanted) {
    return wanted.filter(Files::isDirectory).isPresent()
        && !Files.exists(link, LinkOption.NOFOLLOW_LINKS);
  }

  private boolean isLink(Path wanted) {
    return wanted.toAbsolutePath().normalize().equals(link.toAbsolutePath().normalize());
  }

  /**
   * Removes the log and the link to it, so that the member can start from scratch. If the operator
   * chose the log directory, unrelated files in it are kept.
   *
   * @param isOfLog whether a file of that name belongs to the log
   */
  void remove(Predicate<String> isOfLog) throws IOException {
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
  private static void requireUnused(Path target) throws IOException, StartException {
    try (Stream<Path> files = Files.list(target)) {
      if (files.anyMatch(file -> file.getFileName().toString().endsWith(".wal"))) {
        throw new StartException(
            ("--wal-dir=%s holds the log of another member, or this member's data"
                    + " directory is missing; mount the data directory. If it is lost, remove the"
                    + " member and add it again with an empty --wal-dir, which --auto-rejoin does")
                .formatted(target));
      }
    }
  }
}
