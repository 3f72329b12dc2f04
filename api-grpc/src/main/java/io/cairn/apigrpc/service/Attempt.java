// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.RefusalPacer;

/** One arrival of a request that etcd's Go client repeats after a refusal. */
record Attempt(int content, long remainingNanos, long refusableNanos) {
  static Attempt begin(RefusalPacer pacer, int content, long remainingNanos) {
    return new Attempt(
        content, remainingNanos, System.nanoTime() + pacer.waitNanos(content, remainingNanos));
  }

  /** The argument is the part of the wait that the client spends in a pause of its own. */
  boolean mayBeRefused(long pauseNanos) {
    return System.nanoTime() + pauseNanos - refusableNanos >= 0;
  }

  void refused(RefusalPacer pacer) {
    pacer.refused(content, remainingNanos);
  }
}
