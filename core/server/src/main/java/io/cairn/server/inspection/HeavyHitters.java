// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.operations.inspection.Load;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the heaviest of any number of subjects in a table of fixed size.
 *
 * <p>This is the algorithm of Misra and Gries, applied to sets of four slots. A subject without a
 * slot takes its weight from the lightest subject of its set, and replaces that subject when none
 * is left. A slot counts exactly from then on, so no subject is blamed for the requests of another.
 */
@OnLane("owner")
final class HeavyHitters {
  private static final int WAYS = 4;
  private static final int SET_BITS = 6;
  private static final int SLOTS = WAYS << SET_BITS;

  private static final class Slot {
    @Nullable Served first;

    long requests;
    long failures;
    long bytes;
    long nanos;
  }

  private final long[] subjects = new long[SLOTS];
  private final long[] weights = new long[SLOTS];
  private final Slot[] slots = Stream.generate(Slot::new).limit(SLOTS).toArray(Slot[]::new);

  /** Counts a request for the subject with this hash. */
  void add(long subject, Served request) {
    long weight = request.weight();
    int first = (int) (subject >>> (Long.SIZE - SET_BITS)) * WAYS;
    int lightest = first;
    for (int i = first; i < first + WAYS; i++) {
      if (subjects[i] == subject) {
        weights[i] += weight;
        count(slots[i], request);
        return;
      }
      if (weights[i] < weights[lightest]) {
        lightest = i;
      }
    }
    weights[lightest] -= weight;
    if (weights[lightest] < 0) {
      weights[lightest] = -weights[lightest];
      subjects[lightest] = subject;
      clear(slots[lightest]);
      count(slots[lightest], request);
    }
  }

  /** Empties the table. Returns one request of each subject, with the cost of all. */
  List<Served> drain() {
    List<Served> all = new ArrayList<>();
    for (Slot slot : slots) {
      if (slot.first instanceof Served(Summary request, String user, String address, var _)) {
        all.add(
            new Served(
                request,
                user,
                address,
                new Load.Cost(slot.requests, slot.failures, slot.bytes, slot.nanos)));
      }
      clear(slot);
    }
    Arrays.fill(weights, 0);
    return all;
  }

  private static void count(Slot slot, Served request) {
    if (slot.first == null) {
      slot.first = request;
    }
    slot.requests += request.cost().requests();
    slot.failures += request.cost().failures();
    slot.bytes += request.cost().bytes();
    slot.nanos += request.cost().nanos();
  }

  private static void clear(Slot slot) {
    slot.first = null;

    slot.requests = 0;
    slot.failures = 0;
    slot.bytes = 0;
    slot.nanos = 0;
  }
}
