// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.zip.GZIPOutputStream;

/**
 * A log file that is rotated at a size limit. Its backups have the names that etcd gives them,
 * {@code etcd-2026-01-31T23-59-59.999.log}, so that log collectors find them.
 *
 * <p>A line is never split across files. If rotation fails, for example in a directory that has
 * become read-only, the file keeps growing: its content matters more than its size.
 */
@ThreadSafe
public final class RotatingFile extends OutputStream {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);

  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rw-------");
  private static final String COMPRESSED = ".gz";
  private static final String UNFINISHED = ".tmp";

  /**
   * The rotation and retention policy.
   *
   * @param bytesMax the size beyond which the file is rotated
   * @param daysMax how long backups are kept; 0 for no limit
   * @param backupsMax how many backups are kept; 0 for all
   * @param localTime whether backup names use local time instead of UTC
   * @param compresses whether backups are compressed with gzip
   */
  public record Policy(
      long bytesMax, int daysMax, int backupsMax, boolean localTime, boolean compresses) {}

  private final Path file;
  private final boolean rotates;
  private final Policy policy;
  private final Clock clock;
  private final Executor background;
  private final String prefix;
  private final String suffix;

  // The open file. This field and the next are guarded by this.
  private OutputStream output;
  private long bytes;

  // Held during the cleanup of old backups. The cleanup runs concurrently with writing.
  private final Object backups = new Object();

  /** Opens {@code file} for appending. */
  public static RotatingFile open(Path file, Policy policy) throws IOException {
    return new RotatingFile(
        file,
        policy,
        Clock.systemUTC(),
        task -> Thread.ofPlatform().daemon().name("log-rotation").start(task));
  }

  /**
   * Opens {@code file} for appending. If {@code file} is a symbolic link, its target is rotated,
   * and the backups go into the target's directory. A special file, such as {@code /dev/stdout}, is
   * never rotated.
   *
   * @param background runs slow work, such as compression
   */
  RotatingFile(Path file, Policy policy, Clock clock, Executor background) throws IOException {
    this.output = append(file);
    this.rotates = Files.isRegularFile(file);
    this.file = rotates ? file.toRealPath() : file.toAbsolutePath();
    this.policy = policy;
    this.clock = clock;
    this.background = background;
    String name = this.file.getFileName().toString();
    int dot = name.lastIndexOf('.');
    this.prefix = (dot < 0 ? name : name.substring(0, dot)) + "-";
    this.suffix = dot < 0 ? "" : name.substring(dot);
    this.bytes = Files.size(this.file);
    if (rotates) {
      background.execute(this::cleanUpBackups);
    }
  }

  /**
   * Opens {@code file} for appending. As in etcd, a new file is readable only by its owner, because
   * logs contain user names and keys.
   */
  public static OutputStream append(Path file) throws IOException {
    if (Files.notExists(file)) {
      // Unlike createFile, this tolerates a link, and another member that shares the file.
      Files.newByteChannel(
              file,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
              PosixFilePermissions.asFileAttribute(OWNER))
          .close();
    }
    return Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Override
  public void write(int part) throws IOException {
    write(new byte[] {(byte) part}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] lines, int offset, int length) throws IOException {
    if (rotates && bytes > 0 && bytes + length > policy.bytesMax()) {
      rotate();
    }
    output.write(lines, offset, length);
    bytes += length;
  }

  private void rotate() throws IOException {
    ZoneId zone = policy.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    Path backup = file.resolveSibling(prefix + TIME.format(clock.instant().atZone(zone)) + suffix);
    if (Files.exists(backup) || Files.exists(Path.of(backup + COMPRESSED))) {
      // A backup with this timestamp exists already, so postpone the rotation until the next line.
      return;
    }
    OutputStream next;
    try {
      next = renameToBackup(backup);
    } catch (IOException e) {
      bytes = 0; // Retry after the same amount has been written again.
      return;
    }
    OutputStream former = output;
    output = next;
    bytes = 0;
    former.close();
    background.execute(this::cleanUpBackups);
  }

  /**
   * Renames the log file to {@code backup} and starts a new file. The old file may be missing,
   * because it was removed or the last rotation stopped halfway. A new file is started even then.
   * Otherwise the log could keep writing to a deleted file, which cannot be read but still takes up
   * disk space.
   */
  private OutputStream renameToBackup(Path backup) throws IOException {
    if (Files.exists(file)) {
      // A running cleanup may take the backup away at once.
      PosixFileAttributes former = Files.readAttributes(file, PosixFileAttributes.class);
      var _ = Files.move(file, backup);
      createLike(former, file);
    }
    return append(file);
  }

  /**
   * Creates a file with the permissions, group and owner of {@code former}, through which a log
   * collector may read it.
   */
  private static void createLike(PosixFileAttributes former, Path created) throws IOException {

    var _ = Files.createFile(created, PosixFilePermissions.asFileAttribute(OWNER));
    var view = Files.getFileAttributeView(created, PosixFileAttributeView.class);
    view.setPermissions(former.permissions());
    try {
      view.setGroup(former.group());
      view.setOwner(former.owner());
    } catch (FileSystemException e) {
      // Only root may give a file away. The log must be rotated nevertheless.
    }
  }

  @Override
  public synchronized void flush() throws IOException {
    output.flush();
  }

  @Override
  public synchronized void close() throws IOException {
    output.close();
  }

  /**
   * A rotated file.
   *
   * @param path its path
   * @param at the time of the rotation
   */
  private record Backup(Path path, Instant at) {}

  /** Removes the backups that exceed the count or age limit, and compresses the others. */
  @SuppressWarnings("EmptyCatch") // See the catch block.
  private void cleanUpBackups() {
    synchronized (backups) {
      try {
        Instant oldest =
            policy.daysMax() == 0
                ? Instant.MIN
                : clock.instant().minus(Duration.ofDays(policy.daysMax()));
        List<Path> kept = new ArrayList<>();
        for (Backup backup : newestFirst()) {
          boolean surplus = policy.backupsMax() > 0 && kept.size() >= policy.backupsMax();
          if (surplus || backup.at().isBefore(oldest)) {
            Files.deleteIfExists(backup.path());
          } else {
            kept.add(backup.path());
          }
        }
        // Compress after removing the old backups. On a full disk, their removal frees the space
        // that compression needs.
        for (Path backup : kept) {
          if (policy.compresses() && !backup.toString().endsWith(COMPRESSED)) {
            compress(backup);
          }
        }
      } catch (IOException e) {
        // Ignore the failure, because the only place to report it is the log that is being rotated.
        // The next rotation retries the cleanup.
      }
    }
  }

  private List<Backup> newestFirst() throws IOException {
    List<Backup> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(file.getParent())) {
      for (Path path : files) {
        String name = path.getFileName().toString();
        String plain =
            name.endsWith(COMPRESSED)
                ? name.substring(0, name.length() - COMPRESSED.length())
                : name;
        if (plain.startsWith(prefix)
            && plain.endsWith(suffix)
            && plain.length() > prefix.length() + suffix.length()) {
          String time = plain.substring(prefix.length(), plain.length() - suffix.length());
          try {
            ZoneId zone = policy.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
            found.add(new Backup(path, LocalDateTime.parse(time, TIME).atZone(zone).toInstant()));
          } catch (DateTimeParseException e) {
            // Skip this file. It has the same prefix as the backups, but is unrelated.
          }
        }
      }
    }
    found.sort(Comparator.comparing(Backup::at).reversed());
    return found;
  }

  /**
   * Compresses a backup. The output is written under a temporary name, because the process may exit
   * halfway.
   */
  private static void compress(Path backup) throws IOException {
    Path unfinished = backup.resolveSibling(backup.getFileName() + UNFINISHED);
    Files.deleteIfExists(unfinished);
    createLike(Files.readAttributes(backup, PosixFileAttributes.class), unfinished);
    try {
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(unfinished))) {
        var _ = Files.copy(backup, out);
      }
      var _ =
          Files.move(
              unfinished,
              backup.resolveSibling(backup.getFileName() + COMPRESSED),
              StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished); // Removes a partial file left by a full disk.
    }
    Files.delete(backup);
  }
}
