// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

/** What an undo does with a key. */
enum Outcome {
  RESTORE("Deleted keys to restore", "Deleted keys restored"),
  REVERT("Changed keys to revert", "Changed keys reverted"),
  REMOVE("New keys to remove", "New keys removed"),
  ALREADY_DONE("Already as they were"),
  KEPT_CHANGED("Changed keys, kept without --revert-changed"),
  KEPT_NEW("New keys, kept without --remove-new"),
  LEASE_ENDED("Skipped, because their lease has ended"),
  LOCK("Skipped, because they are named after their lease, like the keys of a lock or an election"),
  CONFLICT("Skipped, because they changed after the revision of --until"),
  FOREIGN("Skipped, because their last change has a revision that --reverse does not name"),
  REFUSED("Refused by the cluster");

  final String planned;
  final String applied;

  Outcome(String text) {
    this(text, text);
  }

  Outcome(String planned, String applied) {
    this.planned = planned;
    this.applied = applied;
  }
}
