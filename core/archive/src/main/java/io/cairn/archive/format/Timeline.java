// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directory of an archive that holds the history of one cluster. Names in the methods of this
 * class are relative to that directory.
 *
 * <p><b>Blocking.</b> Methods that throw {@link IOException} block on the object store.
 *
 * @param name the cluster id and a random number, both hexadecimal
 */
public record Timeline(ObjectStore store, String name, ArchiveKeys keys) {
  /** The directory that holds a marker for each successful verification of the archive. */
  public static final String VERIFIED = "verified/";

  /** The directory that holds a marker for each log index at which the times go backwards. */
  public static final String REWINDS = "rewinds/";

  /** The directory that holds a marker for each {@link Sighting}. */
  public static final String SIGHTINGS = "sightings/";

  /** A member has seen that the cluster had {@code revision} at the time {@code millis}. */
  public record Sighting(long revision, long millis) {}

  /** The search for the newest delta reads this many names before it begins to skip. */
  private static final int SCANNED_NAMES = 16_000;

  /** The number of names that the search reads after each skip. S3 sends them in one response. */
  private static final int PROBED_NAMES = 900;

  private static final Pattern REWIND = Pattern.compile(REWINDS + "(0\\d{18})");
  private static final Pattern SIGHTING = Pattern.compile(SIGHTINGS + "(0\\d{18})-(\\d{13})");
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{1,16}-[0-9a-f]{16}");
  private static final Pattern MARKER = Pattern.compile(VERIFIED + "(\\d{13})-\\d+");

  /** Builds a timeline's name from the cluster ID and the timeline ID. */
  public static String nameOf(long clusterId, long id) {
    return Long.toHexString(clusterId) + "-" + HexFormat.of().toHexDigits(id);
  }

  /**
   * Lists the names of all timelines in {@code store}. This method makes one list request per
   * directory.
   */
  public static List<String> listNames(ObjectStore store) throws IOException {
    List<String> names = new ArrayList<>();
    for (String after = ""; ; ) {
      List<String> found = new ArrayList<>();
      store.list(
          "",
          after,
          object -> {
            if (object.contains("/")) {
              found.add(object.substring(0, object.indexOf('/')));
            }
            return found.isEmpty();
          });
      if (found.isEmpty()) {
        return names;
      }
      if (NAME.matcher(found.getFirst()).matches()) {
        names.add(found.getFirst());
      }
      // Skip the rest of this directory. '0' follows '/' in ASCII, so "dir0" sorts after every name
      // that starts with "dir/".
      after = found.getFirst() + "0";
    }
  }

  /** Converts a name that is relative to this timeline into a full name in the object store. */
  public String path(String object) {
    return name + "/" + object;
  }

  /**
   * Lists the objects in {@code directory}, starting after the name {@code after}. That name is
   * relative to the directory.
   */
  public void list(String directory, String after, Predicate<String> visitor) throws IOException {
    store.list(
        path(directory),
        after.isEmpty() ? "" : path(directory + after),
        path -> visitor.test(path.substring(name.length() + 1)));
  }

  /**
   * Lists the segments in {@code directory} that end at or after log index {@code index}, sorted by
   * end index.
   */
  public void listSegments(String directory, long index, Predicate<Segment> visitor)
      throws IOException {
    list(
        directory,
        Segment.indexText(index),
        object -> Segment.parse(object).map(visitor::test).orElse(true));
  }

  /** Lists all bases, sorted by index. */
  public List<Segment> listBases() throws IOException {
    List<Segment> bases = new ArrayList<>();
    listSegments(Segment.BASES, 0, bases::add);
    return bases;
  }

  /**
   * Lists the first {@code count} deltas that end at or after {@code index}, and any others that
   * end at the same index as the last of them.
   */
  public List<Segment> listDeltas(long index, int count) throws IOException {
    List<Segment> page = new ArrayList<>();
    listSegments(
        Segment.DELTAS,
        index,
        delta ->
            (page.size() < count || page.getLast().to().index() == delta.to().index())
                && page.add(delta));
    return page;
  }

  /** Whether a listing shows {@code segment}. */
  public boolean isListed(Segment segment) throws IOException {
    return (segment.kind() == Segment.Kind.BASE ? listBases() : listDeltas(segment.to().index(), 1))
        .contains(segment);
  }

  /** Fails unless a listing shows {@code uploaded}. Readers cannot find it otherwise. */
  public void requireListed(Segment uploaded) throws IOException {
    if (!isListed(uploaded)) {
      throw new IOException(
          "the object store has accepted '%s', but does not list it; check --archive-url"
              .formatted(path(uploaded.name())));
    }
  }

  /**
   * Finds the segment that ends last. The number of requests is logarithmic in the number of
   * deltas.
   */
  public Optional<Segment> findNewest() throws IOException {
    Optional<Segment> base = listBases().reversed().stream().findFirst();
    int count = SCANNED_NAMES;
    long low = base.map(newest -> newest.to().index()).orElse(0L);
    long high = Long.MAX_VALUE;
    for (long probe = low; ; probe = low + Math.min(low, (high - low) / 2)) {
      List<Segment> page = listDeltas(probe, count);
      if (page.size() >= count && page.getLast().to().index() > low) {
        low = page.getLast().to().index();
        // The archive may have grown past the upper bound.
        high = low < high ? high : Long.MAX_VALUE;
      } else if (!page.isEmpty()) {
        return Optional.of(page.getLast());
      } else if (probe == low) {
        return base;
      } else {
        high = probe;
      }
      count = PROBED_NAMES;
    }
  }

  /**
   * Downloads and verifies the object {@code number} of a segment, and returns its content.
   *
   * @throws DamagedObjectException if it is missing or cannot be used
   */
  public Bytes read(Segment segment, int number) throws IOException {
    String path = path(segment.objectName(number));
    return ObjectEnvelope.open(path, get(path), keys, segment.bytes());
  }

  /** Reads an object like {@link #read}, and passes its items to {@code sink}. */
  public void readItems(Segment segment, int number, Consumer<Item> sink) throws IOException {
    try {
      for (WireCursor items = new WireCursor(read(segment, number)); items.hasMore(); ) {
        sink.accept(ItemFormat.read(items));
      }
    } catch (IllegalArgumentException e) {
      throw DamagedObjectException.malformed(path(segment.objectName(number)), e);
    }
  }

  /**
   * Returns the ID of the key with which {@code segment} is encrypted, if it is.
   *
   * @throws DamagedObjectException if the segment is missing
   */
  public OptionalLong findKeyId(Segment segment) throws IOException {
    return ObjectEnvelope.findKeyId(get(path(segment.name())));
  }

  /** Returns this timeline with other keys. */
  public Timeline withKeys(ArchiveKeys others) {
    return new Timeline(store, name, others);
  }

  /** Records that the point at {@code index} has an earlier time than the state before it. */
  public void markRewind(long index) throws IOException {
    store.put(path(REWINDS + Segment.indexText(index)), Bytes.utf8("rewind\n"));
  }

  /** Lists the indexes that were passed to {@link #markRewind}. */
  public NavigableSet<Long> listRewinds() throws IOException {
    NavigableSet<Long> indexes = new TreeSet<>();
    list(
        REWINDS,
        "",
        object -> {
          Matcher marker = REWIND.matcher(object);
          if (marker.matches()) {
            indexes.add(Long.parseLong(marker.group(1)));
          }
          return true;
        });
    return indexes;
  }

  /**
   * Records what the deltas do not show: that the cluster is ahead of them, or is alive but idle.
   */
  public void mark(Sighting seen) throws IOException {
    store.put(
        path(
            SIGHTINGS + Segment.indexText(seen.revision()) + "-" + Segment.timeText(seen.millis())),
        Bytes.utf8("seen\n"));
  }

  /** Returns the sighting with the highest revision, and of those the latest. */
  public Optional<Sighting> findSighting() throws IOException {
    List<Sighting> found = new ArrayList<>();
    list(
        SIGHTINGS,
        "",
        object -> {
          Matcher marker = SIGHTING.matcher(object);
          if (marker.matches()) {
            found.clear();
            found.add(
                new Sighting(Long.parseLong(marker.group(1)), Long.parseLong(marker.group(2))));
          }
          return true;
        });
    return found.stream().findFirst();
  }

  /** Deletes an object if it exists. */
  public void delete(String object) throws IOException {
    store.delete(path(object));
  }

  /** Records that {@code revision} was restored successfully at the time {@code millis}. */
  public void markVerified(long millis, long revision) throws IOException {
    store.put(path(VERIFIED + Segment.timeText(millis) + "-" + revision), Bytes.utf8("verified\n"));
  }

  /** The time of the last successful verification, or 0 if there was none. */
  public long verifiedMillis() throws IOException {
    long[] newest = {0};
    list(
        VERIFIED,
        "",
        object -> {
          Matcher marker = MARKER.matcher(object);
          if (marker.matches()) {
            newest[0] = Long.parseLong(marker.group(1));
          }
          return true;
        });
    return newest[0];
  }

  private Bytes get(String path) throws IOException {
    return store.get(path).orElseThrow(() -> new DamagedObjectException(path, "is missing"));
  }
}
