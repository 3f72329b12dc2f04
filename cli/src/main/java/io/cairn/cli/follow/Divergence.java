// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.ToolException;

/** The errors after which the target must be restored again. */
final class Divergence {
  private static final String CAUSES =
      "a client has written to the target, or a lease has expired there";

  private Divergence() {}

  static ToolException foreignWrite(long revision) {
    return of("revision %d of the target is not the source's: %s".formatted(revision, CAUSES));
  }

  static ToolException ahead(long target, long source) {
    return of(
        "the target is at revision %d, ahead of the source at %d. Unless --from and --to are swapped, it was restored with --bump-revision, %s"
            .formatted(target, source, CAUSES));
  }

  static ToolException unequal(String what, long revision) {
    return of(
        "the %s differ at revision %d: the target is not a copy of the source, %s"
            .formatted(what, revision, CAUSES));
  }

  static ToolException compacted(long revision) {
    return of(
        "the source has compacted its history past revision %d, so the changes that the target lacks are gone"
            .formatted(revision));
  }

  static ToolException of(String cause) {
    return new ToolException(
        cause
            + ". The source's data is unchanged. If no client uses the target, restore it from a"
            + " new backup. If clients have moved there, a restore would discard their writes: keep"
            + " the target, and leave the source stopped");
  }
}
