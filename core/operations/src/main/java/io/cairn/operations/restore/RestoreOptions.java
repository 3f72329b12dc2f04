// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import io.cairn.kernel.cluster.RevisionRaise;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.OpenArchive.Selectors;
import io.cairn.restore.Restoration;
import java.util.Map;
import java.util.Optional;

/**
 * Which state is read from a backup or an archive, and how it is restored.
 *
 * @param timeline empty if the archive must have only one
 * @param bump the least revision after a raise by the clock; 0 if the clock is not used
 * @param distance what is added to the revision in place of that raise, or 0
 */
public record RestoreOptions(
    boolean skipsHash,
    boolean allowsUnencrypted,
    String timeline,
    Optional<String> time,
    Optional<Long> revision,
    long bump,
    long distance) {

  /** Validates the values of options, by their names with hyphens. Others are ignored. */
  public static RestoreOptions of(Map<String, String> given) throws ToolException {
    boolean isRead =
        given.containsKey(Selectors.AT.time()) || given.containsKey(Selectors.AT.revision());
    Selectors names = isRead ? Selectors.AT : Selectors.TO;
    if (given.containsKey(names.time()) && given.containsKey(names.revision())) {
      throw new ToolException(
          names.time() + " and " + names.revision() + " are mutually exclusive",
          ToolException.ARGUMENTS);
    }
    long distance = distance(given);
    long bump =
        distance > 0 ? 0 : findNumber(given, SnapshotRestore.BUMP).orElse(Restoration.RAISE);
    if (isOn(given, SnapshotRestore.MARK_COMPACTED) && bump == 0 && distance == 0) {
      throw new ToolException(
          "--mark-compacted requires --bump-revision > 0", ToolException.ARGUMENTS);
    }
    return new RestoreOptions(
        isOn(given, SnapshotRestore.SKIP_HASH_CHECK),
        isOn(given, OpenArchive.ALLOW_UNENCRYPTED),
        given.getOrDefault(OpenArchive.TIMELINE, ""),
        Optional.ofNullable(given.get(names.time())),
        findNumber(given, names.revision()),
        bump,
        distance);
  }

  /** Whether the restored store skips revisions, and drops its history. */
  public boolean raises() {
    return bump > 0 || distance > 0;
  }

  private static long distance(Map<String, String> given) throws ToolException {
    Optional<Long> distance = findNumber(given, SnapshotRestore.RAISE_BY);
    if (distance.isEmpty()) {
      return 0;
    }
    if (given.containsKey(SnapshotRestore.BUMP)) {
      throw new ToolException(
          SnapshotRestore.RAISE_BY + " and " + SnapshotRestore.BUMP + " are mutually exclusive",
          ToolException.ARGUMENTS);
    }
    if (distance.get() == 0 || distance.get() > RevisionRaise.ORDINARY_LIMIT) {
      throw ToolException.invalidValue(
          SnapshotRestore.RAISE_BY, "an integer from 1 to " + RevisionRaise.ORDINARY_LIMIT);
    }
    return distance.get();
  }

  private static boolean isOn(Map<String, String> given, String name) throws ToolException {
    String value = given.getOrDefault(name, "");
    if (!value.matches("(?i)true|false|")) {
      throw ToolException.invalidValue(name, "true or false");
    }
    return Boolean.parseBoolean(value);
  }

  private static Optional<Long> findNumber(Map<String, String> given, String name)
      throws ToolException {
    String value = given.get(name);
    return value == null ? Optional.empty() : Optional.of(ToolException.requireCount(name, value));
  }
}
