// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.inspection;

import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * The requests that the members have served recently. The figures of {@code total} are exact. Those
 * of the other rows are lower bounds, because members keep only the heaviest rows.
 *
 * @param millis the length of the period
 * @param members the members whose figures are included
 * @param silentMembers the members that did not respond
 */
public record Load(
    long millis,
    List<String> members,
    List<String> silentMembers,
    Cost total,
    List<Row> clients,
    List<Row> connections,
    List<Row> prefixes,
    List<Row> keys,
    List<Lag> laggingWatchers) {
  /** The length of the period that members remember. */
  public static final int SECONDS_MAX = 300;

  public static final int ROWS_MAX = 30;

  /**
   * What some requests have cost.
   *
   * @param bytes the keys and values in the requests and their responses
   * @param nanos the sum of their durations, waiting included
   */
  public record Cost(long requests, long failures, long bytes, long nanos) {
    public static final Cost NONE = new Cost(0, 0, 0, 0);

    public Cost plus(Cost other) {
      return new Cost(
          requests + other.requests,
          failures + other.failures,
          bytes + other.bytes,
          nanos + other.nanos);
    }
  }

  /**
   * The requests of one kind from a host, from a connection for a prefix, for a prefix, or for a
   * key. Fields in which the requests may differ are empty.
   *
   * @param user the user, or else the name in the client's certificate; empty if there is neither
   */
  public record Row(String kind, String user, String address, Bytes key, Cost cost) {}

  /**
   * The watcher of a stream that is furthest back.
   *
   * @param ageMillis the age of its first unsent revision; -1 if that is unknown
   */
  public record Lag(
      String member, String user, String address, Bytes key, long revisions, long ageMillis) {}

  /** The measures by which rows are ranked. */
  public enum Order {
    BYTES,
    REQUESTS,
    TIME;

    public long of(Cost cost) {
      return switch (this) {
        case BYTES -> cost.bytes();
        case REQUESTS -> cost.requests();
        case TIME -> cost.nanos();
      };
    }
  }
}
