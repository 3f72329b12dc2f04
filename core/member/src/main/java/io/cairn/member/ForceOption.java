// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.cluster.Departure;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.SmallFile;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets {@code --force-new-cluster} act once, however long it stays set. The file {@code
 * member/FORCED} records that the option is used up, until a start without it. Its first line says
 * where the member ran, because a copy that runs elsewhere has not used the option. After a
 * refusal, the reason follows.
 *
 * <p>The file {@code member/OUSTED} records that another member has taken over. It has this
 * member's id and the kind of its departure, and only a takeover of its own removes it.
 */
@ThreadSafe
@Singleton
final class ForceOption {
  private static final String FILE = MemberDirectory.MEMBER + "/FORCED";
  private static final String OUSTED = MemberDirectory.MEMBER + "/OUSTED";

  /** The reason names members, whose names can be longer than a small file. */
  private static final int REASON_CHARS_MAX = 1000;

  private final MemberSettings.Start start;
  private final Disk disk;
  private final String place;
  private final EventLog log;

  // Written by the steps of the start, read by the lane that handles a failure.
  private volatile boolean isPending;

  @Inject
  ForceOption(MemberSettings settings, Volume volume, EventLog log) {
    this.start = settings.start();
    this.disk = volume.disk();
    String where = settings.cluster().advertisedPeerUrls() + volume.path();
    this.place = Integer.toHexString(where.hashCode()) + "\n";
    this.log = log;
  }

  /** Finds out whether this start is forced. The directory must be locked. */
  void load() throws IOException {
    String record = disk.exists(FILE) ? SmallFile.read(disk, FILE) : "";
    boolean isUsed = record.startsWith(place);
    isPending = start.forceNew() && !isUsed;
    if (!start.forceNew() && !record.isEmpty()) {
      disk.remove(FILE);
      disk.syncDirectory(MemberDirectory.MEMBER);
    } else if (isUsed) {
      String reason = record.substring(place.length());
      if (!reason.isEmpty()) {
        throw refusal("was refused at an earlier start: " + reason);
      }
      log.info(
          "--force-new-cluster has been used, so this start is an ordinary one; the option acts"
              + " again only after a start without it");
    }
  }

  /** Whether this start is forced, and has not finished yet. */
  boolean isPending() {
    return isPending;
  }

  /** Records that the option, if it is set, has no further effect on this directory. */
  void useUp() throws IOException {
    if (start.forceNew()) {
      SmallFile.replace(disk, FILE, place);
    }
    if (disk.exists(OUSTED)) {
      disk.remove(OUSTED);
      disk.syncDirectory(MemberDirectory.MEMBER);
    }
    isPending = false;
  }

  /** Otherwise the member would serve again whenever the one that has taken over is down. */
  void recordOusting(long member, Departure how) throws IOException {
    SmallFile.replace(disk, OUSTED, ousting(member, how));
  }

  /**
   * Returns how another member's takeover has ended an earlier run, unless this start is forced.
   */
  Optional<Departure> findOusting(long member) throws IOException {
    String record = !isPending && disk.exists(OUSTED) ? SmallFile.read(disk, OUSTED) : "";
    return Stream.of(Departure.values())
        .filter(how -> record.equals(ousting(member, how)))
        .findAny();
  }

  private static String ousting(long member, Departure how) {
    return MemberIds.text(member) + " " + how + "\n";
  }

  /**
   * Records a refusal that depends on the peers. Otherwise a supervisor would repeat the start
   * until they happen to be down.
   */
  StartRefusal refuse(String reason) throws IOException {
    SmallFile.replace(
        disk, FILE, place + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    return refusal("is refused: " + reason);
  }

  /** Refuses a directory that is no survivor, unless the operator has no better one. */
  void requireAcceptedLoss(String finding) {
    if (!start.acceptsDataLoss()) {
      throw new StartRefusal(
          "--force-new-cluster is refused: %s. Use another member or a backup. To continue with this data, add --accept-data-loss"
              .formatted(finding));
    }
  }

  private static StartRefusal refusal(String what) {
    return new StartRefusal(
        "--force-new-cluster %s. No data has changed. Start this member without the option; after that, the option acts again"
            .formatted(what));
  }
}
