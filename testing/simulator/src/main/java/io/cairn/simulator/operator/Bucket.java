// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveException;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.Catalog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The archive that all clusters of a site share, and the checks of its keys and times (V4, V5). */
@OnLane("simulation")
final class Bucket {
  static final String SECRET = "5ec2e7".repeat(10) + "5ec2";

  /** A timestamp may be two seconds late, and has a resolution of a tenth of a second. */
  private static final long LATE_MILLIS = 2_200;

  private final Site site;
  private final VirtualObjectStore store = new VirtualObjectStore();
  private final ArchiveKeys keys;

  /** A timeline, and what it must contain. */
  record Archived(Timeline timeline, Ledger.Contents contents) {
    ArchiveReader reader() {
      return new ArchiveReader(timeline, Runnable::run, (_, _) -> {});
    }
  }

  Bucket(Site site, boolean isEncrypted) {
    this.site = site;
    this.keys =
        isEncrypted ? ArchiveKeys.parse(Bytes.utf8(SECRET).toByteArray()) : ArchiveKeys.NONE;
    setReachable(true);
  }

  ArchiveOptions options(boolean hasKey) {
    return new ArchiveOptions(
        store,
        hasKey ? keys : ArchiveKeys.NONE,
        new ArchiveOptions.Policy(0, 500, 4_000, false),
        16 << 10,
        1 << 20);
  }

  void setReachable(boolean isReachable) {
    store.inject((step, path) -> {
      if (!isReachable) {
        throw new IOException("the object store is down");
      }
      if (step.equals("stored") && keys.encrypts()) {
        requireEncrypted(path);
      }
    });
  }

  boolean isEmpty() throws IOException {
    return Timeline.listNames(store).isEmpty();
  }

  Timeline timeline(String name) {
    return new Timeline(store, name, keys);
  }

  boolean canRestore(String timeline, long revision) {
    try {
      return Catalog.list(timeline(timeline)).ranges().stream()
          .anyMatch(range -> range.lastRevision() >= revision);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Selects the state at a time, and checks the choice. The result is empty if it is refused. */
  Optional<Point> atTime(Archived archived, long millis) throws IOException {
    Point point;
    try {
      point = archived.reader().atTime(millis, site.wallMillis());
    } catch (ArchiveException _) {
      site.reached.count("times refused");
      return Optional.empty();
    }
    site.reached.count("times selected");
    // For a time after the end of the archive, a restore warns and takes the newest state.
    long coveredMillis = Math.min(millis, archived.reader().newestMillis());
    for (Ledger.Write write : archived.contents().writes().values()) {
      if (write.revision() <= point.revision()
          ? write.calledMillis() > millis
          : write.knownMillis() < coveredMillis - LATE_MILLIS) {
        site.fail(
            "V5",
            "the time %d selects revision %d, despite %s"
                .formatted(millis, point.revision(), write));
      }
    }
    return Optional.of(point);
  }

  private void requireEncrypted(String path) throws IOException {
    String[] names = path.split("/", 2);
    Optional<Segment> segment = Segment.parse(names[1]);
    if (segment.isPresent() && timeline(names[0]).findKeyId(segment.get()).isEmpty()) {
      site.fail("V4", "the object " + path + " is not encrypted");
    }
  }
}
