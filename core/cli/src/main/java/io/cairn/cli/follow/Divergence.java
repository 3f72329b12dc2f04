// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;

/** An error after which the target must be restored again. */
final class Divergence extends ToolException {
  private static final long serialVersionUID = 1L;
  private static final String CAUSES =
      "a client has written to the target, or a lease has expired there";

  private Divergence(String cause) {
    super(
        cause
            + ". The source's data is unchanged. If the clients use the source, repeat there the"
            + " writes that you need from the target. Then stop the target, and restore it from a"
            + " new backup. If the clients have moved, stop the source instead, and see 'Start"
            + " again' in docs/operate/migrate.md");
  }

  static Divergence foreignWrite(long revision) {
    return new Divergence(
        "revision %d of the target is not the source's: %s".formatted(revision, CAUSES));
  }

  static Divergence blocked() {
    return new Divergence(
        "an earlier run has blocked the target with a CORRUPT alarm, because it is no longer a"
            + " copy");
  }

  static Divergence ahead(long target, long source) {
    return new Divergence(
        "the target is at revision %d, ahead of the source at %d. Unless --from and --to are swapped, it was restored without --bump-revision 0, %s"
            .formatted(target, source, CAUSES));
  }

  static Divergence unequal(String what, long revision) {
    return new Divergence(
        "the %s differ at revision %d: the target is not a copy of the source, %s"
            .formatted(what, revision, CAUSES));
  }

  static Divergence compacted(long revision) {
    return of(
        "the source has compacted its history past revision %d, so the changes that the target lacks are gone"
            .formatted(revision));
  }

  static Divergence of(String cause) {
    return new Divergence(cause);
  }
}
