// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archive;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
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

  /**
   * Downloads and verifies an object, and returns its content.
   *
   * @throws DamagedObjectException if it is missing or cannot be used
   */
  public Bytes read(String object) throws IOException {
    String path = path(object);
    Bytes stored =
        store.get(path).orElseThrow(() -> new DamagedObjectException(path, "is missing"));
    return ObjectEnvelope.open(path, stored, keys);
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
}
