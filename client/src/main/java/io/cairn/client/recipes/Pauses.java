// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Pauses that double up to a maximum. They are random, so that clients do not retry together. */
record Pauses(Duration first, Duration longest) {
  /** Sleeps after {@code failures} earlier failures. An interrupt ends the sleep, and is kept. */
  void sleep(int failures) {
    long most =
        (long) Math.min(Math.scalb((double) first.toNanos(), failures), (double) longest.toNanos());
    try {
      Thread.sleep(Duration.ofNanos(ThreadLocalRandom.current().nextLong(most / 2, most)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The caller's next request fails.
    }
  }
}
