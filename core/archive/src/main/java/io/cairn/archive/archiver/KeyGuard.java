// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from continuing an encrypted archive without encryption, or with an unrelated key.
 *
 * <p>The newest objects show which key is in use. They are out of sight if the member has another
 * URL or its volume is not mounted. The replicated timeline id therefore records encryption too: it
 * is even if the timeline began encrypted. Releases without this rule drew only odd ids.
 */
record KeyGuard(ArchiveOptions options, EventLog log) {
  /** Thrown if this member must not write the archive. */
  static final class MissingKeyException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingKeyException(String message) {
      super(message);
    }
  }

  /** Returns the id for a new timeline. It is positive. */
  long drawId(Rng rng) {
    return (rng.next() >>> 1 & ~1L) | (options.keys().encrypts() ? 2 : 1);
  }

  /**
   * Returns whether this member may continue the timeline {@code id}, as opposed to starting
   * another.
   *
   * @throws MissingKeyException if it may do neither
   */
  boolean mayContinue(long id) throws MissingKeyException {
    if (id % 2 == 0 && !options.keys().encrypts()) {
      refuse("the cluster's timeline is encrypted");
      return false;
    }
    return true;
  }

  /** Fails unless this member has the keys of the newest base and the newest delta. */
  void check(Timeline timeline, @Nullable Segment newestDelta) throws IOException {
    List<Segment> bases = timeline.listBases();
    for (Segment segment :
        Stream.concat(Stream.ofNullable(newestDelta), bases.reversed().stream().limit(1))
            .toList()) {
      OptionalLong id = timeline.findKeyId(segment);
      if (id.isPresent() && !options.keys().contains(id.getAsLong())) {
        refuse(
            "timeline %s is encrypted with key %016x".formatted(timeline.name(), id.getAsLong()));
      } else if (id.isEmpty() && options.keys().encrypts()) {
        log.warn(
            "the archive has unencrypted objects, which stay readable until they expire; check that"
                + " every member has --archive-key-file",
            field("object", timeline.path(segment.name())));
      }
    }
  }

  /** Fails if an unencrypted timeline would begin in an encrypted archive, as after a restore. */
  void checkOtherTimelines() throws IOException {
    if (!options.keys().encrypts()) {
      for (String name : Timeline.listNames(options.store())) {
        Timeline other = new Timeline(options.store(), name, options.keys());
        check(other, other.findNewest().orElse(null));
      }
    }
  }

  private void refuse(String finding) throws MissingKeyException {
    String problem =
        finding
            + (options.keys().encrypts()
                ? ", which is not in this member's --archive-key-file"
                : ", but this member has no --archive-key-file");
    if (!options.policy().acceptsKeyLoss()) {
      throw new MissingKeyException(
          problem
              + "; nothing is uploaded. Restart the member with the key, or with"
              + " --archive-accept-key-loss to continue without that key");
    }
    log.warn(
        "continuing the archive without its key; remove --archive-accept-key-loss when a base has"
            + " been uploaded",
        field("problem", problem));
  }
}
