// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.Marks.Mark;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Optional;

/** Lets {@code --force-new-cluster} act once, however long it stays set. */
@ThreadSafe
@Singleton
final class ForceOption {
  /** The reason names members, whose names can be longer than a small file. */
  private static final int REASON_CHARS_MAX = 1000;

  private final MemberSettings.Start start;
  private final Marks marks;
  private final String place;
  private final EventLog log;

  // Written by the steps of the start, read by the lane that handles a failure.
  private volatile boolean isPending;

  @Inject
  ForceOption(MemberSettings settings, Volume volume, Marks marks, EventLog log) {
    this.start = settings.start();
    this.marks = marks;
    String where = settings.cluster().advertisedPeerUrls() + volume.path();
    this.place = Integer.toHexString(where.hashCode()) + "\n";
    this.log = log;
  }

  /** Finds out whether this start is forced. The directory must be locked. */
  void load() throws IOException {
    isPending = start.forceNew() && !marks.has(Mark.FORCED);
    if (!start.forceNew()) {
      marks.clear(Mark.FORCED);
    } else if (marks.find(Mark.FORCED).equals(Optional.of(place))) {
      log.info(
          "--force-new-cluster has been used, so this start is an ordinary one; the option acts"
              + " again only after a start without it");
    }
  }

  /** Whether this start is forced, and has not finished yet. */
  boolean isPending() {
    return isPending;
  }

  /** Whether the option was used up at another address or path. */
  boolean wasUsedElsewhere() throws IOException {
    return marks.find(Mark.FORCED).filter(text -> !text.startsWith(place)).isPresent();
  }

  /** Why an earlier start with the option was refused. */
  Optional<String> findRefusal() throws IOException {
    return marks
        .find(Mark.FORCED)
        .map(text -> text.substring(text.indexOf('\n') + 1))
        .filter(reason -> !reason.isEmpty());
  }

  /** Records that the option, if it is set, has no further effect on this directory. */
  void useUp() throws IOException {
    if (start.forceNew()) {
      marks.write(Mark.FORCED, place);
    }
    isPending = false;
  }

  /**
   * Records a refusal that depends on the peers. Otherwise a supervisor would repeat the start
   * until they happen to be down.
   */
  StartRefusal refuse(String reason) throws IOException {
    marks.write(
        Mark.FORCED, place + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    return refusal("is refused: " + reason);
  }

  /** Refuses a directory that is no survivor, unless the operator has no better one. */
  void requireAcceptedLoss(String finding) {
    if (!start.acceptsDataLoss()) {
      throw unacceptedLoss(finding);
    }
  }

  static StartRefusal unacceptedLoss(String finding) {
    return new StartRefusal(
        "--force-new-cluster is refused: %s. Use another member or a backup. To continue with this data, add --accept-data-loss"
            .formatted(finding));
  }

  static StartRefusal refusal(String what) {
    return new StartRefusal(
        "--force-new-cluster %s. No data has changed. Start this member without the option; after that, the option acts again"
            .formatted(what));
  }
}
