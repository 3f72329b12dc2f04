// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages the engine directories, their marker files and the file CURRENT in the {@code member}
 * directory.
 */
@ThreadSafe
final class EngineListing {
  /** The suffix of the file that marks a received snapshot as complete. */
  static final String COMPLETE = ".complete";

  /**
   * The suffix of the file that marks an engine as the target of a migration to another backend.
   */
  static final String MIGRATING = ".migrating";

  /** The suffix of the file that marks an engine as damaged. */
  static final String DAMAGED = ".damaged";

  /** The empty suffix, which selects the engine directory rather than a marker file. */
  static final String DIRECTORY = "";

  private static final String CURRENT = MemberDirectory.MEMBER + "/CURRENT";
  private static final String PREFIX = "engine-";
  private static final String BACKEND = "backend ";

  private final Disk disk;

  EngineListing(Disk disk) {
    this.disk = disk;
  }

  /**
   * The content of CURRENT.
   *
   * @param number the engine in use
   * @param backend normally null. During an engine swap, it names the new engine's backend until
   *     the FORMAT file has been updated
   */
  record Current(long number, @Nullable String backend) {}

  boolean hasCurrent() throws IOException {
    return disk.exists(CURRENT);
  }

  Current readCurrent() throws IOException {
    if (!hasCurrent()) {
      throw damaged("it is missing, so the current storage engine is unknown");
    }
    List<String> lines;
    try {
      lines = SmallFile.read(disk, CURRENT).strip().lines().toList();
    } catch (SmallFile.TooLarge e) {
      throw damaged("it has " + e.bytes() + " bytes");
    }
    String name = lines.isEmpty() ? "" : lines.getFirst();
    if (!name.matches(PREFIX + "[0-9]{1,18}")) {
      throw damaged("'" + name + "' does not name an engine");
    }
    String backend = null;
    if (lines.size() > 1) {
      if (lines.size() > 2 || !lines.getLast().matches(BACKEND + "[a-z0-9-]+")) {
        throw damaged("'" + lines.getLast() + "' does not name a backend");
      }
      backend = lines.getLast().substring(BACKEND.length());
    }
    return new Current(Long.parseLong(name.substring(PREFIX.length())), backend);
  }

  void replaceCurrent(Current current) throws IOException {
    String backend = current.backend() == null ? "" : BACKEND + current.backend() + "\n";
    SmallFile.replace(disk, CURRENT, PREFIX + current.number() + "\n" + backend);
  }

  /**
   * Whether the engine named in CURRENT is missing, but another engine exists. CURRENT has no
   * checksum, so the name may simply be corrupt. In that case the existing engine may hold the
   * member's data, so it must not be removed.
   */
  boolean isInDoubt(long current) throws IOException {
    List<Long> numbers = list(DIRECTORY);
    return !numbers.isEmpty() && !numbers.contains(current);
  }

  /**
   * Throws if CURRENT {@linkplain #isInDoubt names a missing engine} although another engine
   * exists.
   */
  void requireCertain(long current) throws IOException {
    if (isInDoubt(current)) {
      throw new StorageException.Damaged(
          ("the file '%s' names the missing engine '%s', but the data directory has %s; correct"
                  + " that file if it is damaged, or restore the directory from a backup")
              .formatted(
                  CURRENT,
                  PREFIX + current,
                  list(DIRECTORY).stream().map(number -> PREFIX + number).toList()));
    }
  }

  /**
   * Returns, in ascending order, each number {@code n} for which {@code engine-<n><suffix>} exists.
   */
  List<Long> list(String suffix) throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (String name : disk.list(MemberDirectory.MEMBER)) {
      if (name.startsWith(PREFIX) && name.endsWith(suffix)) {
        String number = name.substring(PREFIX.length(), name.length() - suffix.length());
        if (number.matches("[0-9]{1,18}")) {
          numbers.add(Long.parseLong(number));
        }
      }
    }
    numbers.sort(null);
    return numbers;
  }

  /** Creates the directory of an engine and returns its path. */
  String make(long number) throws IOException {
    disk.createDirectories(directory(number));
    sync();
    return directory(number);
  }

  void removeDirectory(long number) throws IOException {
    remove(directory(number));
    sync();
  }

  /** Removes the engines left behind by interrupted snapshot transfers. */
  void removeUnfinished(long current) throws IOException {
    if (isInDoubt(current)) {
      return;
    }
    List<Long> kept = new ArrayList<>(list(COMPLETE));
    kept.addAll(list(MIGRATING));
    for (long number : list(DIRECTORY)) {
      if (number > current && !kept.contains(number)) {
        removeDirectory(number);
      }
    }
  }

  /**
   * Cleans up after a migration to another backend. If the new engine was never put in use, it is
   * removed.
   */
  void discardMigrated(long current) throws IOException {
    for (long number : list(MIGRATING)) {
      if (number > current) {
        removeDirectory(number);
      }
      // Remove the marker last. Only the marker shows that the directory belongs to another
      // backend, so a crash must not leave the directory without it.
      disk.remove(directory(number) + MIGRATING);
    }
  }

  void sync() throws IOException {
    disk.syncDirectory(MemberDirectory.MEMBER);
  }

  /** Removes a file, or a directory with everything in it. */
  void remove(String path) throws IOException {
    for (String name : disk.list(path)) {
      remove(path + "/" + name);
    }
    disk.remove(path);
  }

  static String directory(long number) {
    return MemberDirectory.MEMBER + "/" + PREFIX + number;
  }

  private static IllegalStateException damaged(String what) {
    return new MemberDirectory.IdentityLost(
        ("the file '%s' is damaged: %s. Restore the directory from a backup, or remove the member"
                + " and add it again (--auto-rejoin does this automatically)")
            .formatted(CURRENT, what));
  }
}
