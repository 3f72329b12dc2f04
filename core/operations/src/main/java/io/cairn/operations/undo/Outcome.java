// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

/** What an undo does with a key, or what it warns of. */
public enum Outcome {
  RESTORE("Deleted keys to restore", "Deleted keys restored"),
  REVERT("Changed keys to revert", "Changed keys reverted"),
  REMOVE("New keys to remove", "New keys removed"),
  ALREADY_DONE("Already as they were"),
  KEPT_CHANGED("Changed keys, kept without --revert-changed"),
  KEPT_NEW("New keys, kept without --remove-new"),
  LEASE_ENDED("Skipped, because their lease has expired or was revoked"),
  LOCK("Skipped, because they are named after their lease, like the keys of a lock or an election"),
  CONFLICT("Skipped, because they have changed since"),
  FOREIGN("Skipped, because their last change has a revision that --reverse does not name"),
  DELETED_EARLIER("Not restored, because they were deleted in the rows before these revisions"),
  DELETED_LATER("Not restored, because they were deleted after these revisions"),
  MISSED("Not restored, because they were created after that state; --deleted restores them"),
  OUTDATED("Warning: these had a newer value when they were deleted, which --deleted restores"),
  SHORT_LIVED("Warning: these were also created within these revisions, so they may be routine"),
  OPAQUE("Warning: these are encrypted or CBOR, so it is unknown whether they were terminating"),
  STILL_TERMINATING("Warning: Kubernetes is still deleting these, and what they own or contain"),
  UNINSTALLED("Warning: Helm has marked these releases as uninstalled"),
  TERMINATING("Refused, because they were terminating, and Kubernetes would delete them again"),
  REFUSED("Refused by the cluster");

  public final String planned;
  public final String applied;

  Outcome(String text) {
    this(text, text);
  }

  Outcome(String planned, String applied) {
    this.planned = planned;
    this.applied = applied;
  }
}
