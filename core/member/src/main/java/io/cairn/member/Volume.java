// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a start needs from a file system beyond {@link Disk}. With the defaults, the directory has
 * no lock and contains the log.
 */
public interface Volume {
  /** The data directory. */
  Disk disk();

  /** The name of the data directory in messages. */
  default String path() {
    return "data";
  }

  /** Excludes other processes. The creator of the volume releases the lock. */
  default void lock() {}

  /** Whether another data directory holds a store. */
  default boolean holdsStore(String path) {
    return false;
  }

  /** Explains a failure to the operator. */
  default String describe(IOException failure) {
    return failure.toString();
  }

  /** Links a new member to its log directory, or checks the link of an existing member. */
  default void prepareLog() throws IOException {}

  /** Whether the log is in a directory that the operator has chosen. */
  default boolean isLogLinked() {
    return false;
  }

  /** Returns the refusal for a member that has run before but has no log. */
  default StartRefusal missingLog() throws IOException {
    return StartRefusal.missingLog("'" + MemberDirectory.WAL + "' has no log files.", true);
  }

  /** Refuses a new member whose log directory already contains a log. */
  default void requireUnusedLog(StoppedMember stopped) throws IOException {}

  /** Returns the owner of a log to which the data directory has no link. */
  default Optional<StoppedMember.LogOwner> findOrphanLog(StoppedMember stopped) throws IOException {
    return Optional.empty();
  }

  /** Links the member to its log directory, whatever that contains. */
  default void linkLog() throws IOException {}

  /** Removes the files of a linked log, and the link. Unrelated files are kept. */
  default void removeLog(Predicate<String> isOfLog) throws IOException {}
}
