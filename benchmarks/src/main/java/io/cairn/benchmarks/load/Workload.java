// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.util.Locale;

/**
 * The description of a load.
 *
 * @param operation the kind of request
 * @param connections the number of connections, spread over the endpoints
 * @param inFlight the number of requests in flight over all connections
 * @param firstKey the number of the first key; keys are numbers of eight digits
 * @param keys the number of distinct keys
 * @param valueBytes the size of a value
 * @param rangeKeys how many keys a range or page spans
 * @param sequential whether keys are used in order instead of at random; ranges are then adjacent
 * @param watchers the number of watchers, each of which watches all keys
 * @param watchConnections the number of connections that the watchers share
 */
public record Workload(
    Operation operation,
    int connections,
    int inFlight,
    int firstKey,
    int keys,
    int valueBytes,
    int rangeKeys,
    boolean sequential,
    int watchers,
    int watchConnections) {
  /** The exclusive upper bound for key numbers. It also applies to the end key of a range. */
  public static final int KEYS_MAX = 100_000_000;

  private static final int CONNECTIONS_USUAL = 8;
  private static final int VALUE_BYTES_USUAL = 256;

  /** A kind of request. */
  public enum Operation {
    /** Puts a value. */
    PUT("/etcdserverpb.KV/Put"),
    /** Performs a linearizable read of one key. */
    GET("/etcdserverpb.KV/Range"),
    /** Performs a serializable read of one key. */
    SGET("/etcdserverpb.KV/Range"),
    /** Reads the keys of a short range. */
    RANGE("/etcdserverpb.KV/Range"),
    /** Reads a limited number of keys, starting at a given key. */
    PAGE("/etcdserverpb.KV/Range"),
    /** A transaction with one put. */
    TXN("/etcdserverpb.KV/Txn"),
    /** A transaction that updates the key if it exists, and otherwise reads the key. */
    CAS("/etcdserverpb.KV/Txn");

    private final String path;

    Operation(String path) {
      this.path = path;
    }

    String path() {
      return path;
    }

    /** The operation's name on the command line. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Checks that the numbers of requests, connections and keys are valid. */
  public Workload {
    require(
        connections >= 1 && inFlight >= 1,
        "the numbers of connections and of requests in flight must be at least 1");
    require(connections <= inFlight, "there must not be more connections than requests in flight");
    require(
        firstKey >= 0 && keys >= 1 && rangeKeys >= 1,
        "the first key must not be negative, and key counts must be at least 1");
    require((long) firstKey + keys < KEYS_MAX, "key numbers must be below " + KEYS_MAX);
    require(
        operation != Operation.RANGE || rangeKeys <= keys,
        "a range of " + rangeKeys + " keys exceeds the total of " + keys + " keys");
    require(valueBytes >= 0 && watchers >= 0, "sizes and counts must not be negative");
    require(
        watchers == 0 || (watchConnections >= 1 && watchConnections <= watchers),
        "the number of watch connections must be between 1 and the number of watchers");
  }

  /**
   * Creates a workload that runs {@code operation}. The settings that are not given have their
   * default values.
   */
  public static Workload of(Operation operation, int inFlight, int keys) {
    return new Workload(
        operation,
        usualConnections(inFlight),
        inFlight,
        0,
        keys,
        VALUE_BYTES_USUAL,
        1,
        false,
        0,
        0);
  }

  /** Returns the default number of connections for this many requests in flight. */
  public static int usualConnections(int inFlight) {
    return Math.min(CONNECTIONS_USUAL, inFlight);
  }

  /** Returns a copy of this workload that uses {@code count} keys, starting at {@code first}. */
  public Workload withKeys(int first, int count) {
    return new Workload(
        operation,
        connections,
        inFlight,
        first,
        count,
        valueBytes,
        rangeKeys,
        sequential,
        watchers,
        watchConnections);
  }

  /** Returns a copy of this workload that reads {@code span} keys per range request. */
  public Workload withRange(int span) {
    return new Workload(
        operation,
        connections,
        inFlight,
        firstKey,
        keys,
        valueBytes,
        span,
        sequential,
        watchers,
        watchConnections);
  }

  /** Returns a copy of this workload that uses the keys in sequential order. */
  public Workload inSequence() {
    return new Workload(
        operation,
        connections,
        inFlight,
        firstKey,
        keys,
        valueBytes,
        rangeKeys,
        true,
        watchers,
        watchConnections);
  }

  /**
   * Returns a copy of this workload with {@code count} watchers, which share {@code onConnections}
   * connections. All other requests use a single connection.
   */
  public Workload watchedBy(int count, int onConnections) {
    return new Workload(
        operation,
        1,
        inFlight,
        firstKey,
        keys,
        valueBytes,
        rangeKeys,
        sequential,
        count,
        onConnections);
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }
}
