// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.SmallFile;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * The marker files in the data directory of a member that uses a shared log. {@code
 * member/SHARED_LOG} names the consensus engine, and {@code member/REMOVED} says that the member
 * has left its cluster.
 *
 * @param shownPath the data directory, for messages
 */
record SharedLogMarks(Disk disk, String shownPath) {
  private static final String ENGINE = MemberDirectory.MEMBER + "/SHARED_LOG";
  private static final String REMOVED = MemberDirectory.MEMBER + "/REMOVED";

  /** Returns the consensus engine that has used the directory, if its log is shared. */
  Optional<String> findEngine() throws IOException {
    return disk.exists(ENGINE)
        ? Optional.of(SmallFile.read(disk, ENGINE).strip())
        : Optional.empty();
  }

  /** Returns the refusal for a directory whose {@link #findEngine engine} is not {@code shared}. */
  StartRefusal otherEngine(Optional<String> shared) throws IOException {
    Optional<String> recorded = findEngine();
    return new StartRefusal(
        recorded.isPresent()
            ? "the data directory '%s' belongs to a store with --consensus %s; start with that option, or move the store with 'etcdctl snapshot save' and 'cairnutl snapshot restore'"
                .formatted(shownPath, recorded.get())
            : "the data directory '%s' was not created with --consensus %s; use an empty directory to join that store. If the directory has just been restored from a backup, start once with --force-new-cluster to create the store from it"
                .formatted(shownPath, shared.orElseThrow()));
  }

  void recordEngine(String name) throws IOException {
    SmallFile.replace(disk, ENGINE, name + "\n");
  }

  void recordRemoval() throws IOException {
    SmallFile.replace(disk, REMOVED, "");
  }

  void clearRemoval() throws IOException {
    disk.remove(REMOVED);
    disk.syncDirectory(MemberDirectory.MEMBER);
  }

  boolean hasUsedSharedLog() throws IOException {
    return disk.exists(ENGINE);
  }

  boolean isRemoved() throws IOException {
    return disk.exists(REMOVED);
  }
}
