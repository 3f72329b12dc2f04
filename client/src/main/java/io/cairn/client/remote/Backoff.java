// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Delays that double with each attempt. They are random, so that clients do not retry together. */
public enum Backoff {
  /** Another client has won a race, or one request has failed. */
  BRIEF(1, 256),

  /** The store drops progress requests while a watch is catching up. */
  PROGRESS(4, 128),

  /** A task may fail for hours, and in thousands of copies. */
  OUTAGE(16, 1024);

  private final long firstNanos;
  private final long nanosMax;

  Backoff(long firstMillis, long millisMax) {
    this.firstNanos = TimeUnit.MILLISECONDS.toNanos(firstMillis);
    this.nanosMax = TimeUnit.MILLISECONDS.toNanos(millisMax);
  }

  /** Returns the delay after {@code attempt} has failed. Attempts are numbered from 0. */
  public long nanos(int attempt) {
    long most = (long) Math.min(Math.scalb((double) firstNanos, attempt), (double) nanosMax);
    return ThreadLocalRandom.current().nextLong(most / 2, most);
  }
}
