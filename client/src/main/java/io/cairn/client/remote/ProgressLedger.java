// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;

/**
 * Decides for which watchers a stream's progress report speaks.
 *
 * <p>A report covers the watchers that existed when the member read the request. In etcd, the
 * confirmation of a later watcher can overtake the report. That watcher would skip its past events
 * if it trusted the report. Reports name no request, and some requests get none, so this class
 * keeps a lower bound.
 */
@OnLane("cairn-client-io")
final class ProgressLedger {
  private long requests;

  /** The last report answers at least the request with this number. They are numbered from 1. */
  private long answered;

  private boolean isWaiting;

  /** The number of requests so far. A watcher remembers it when its creation is sent. */
  long requests() {
    return requests;
  }

  /** Whether no report has arrived since the last request. */
  boolean isWaiting() {
    return isWaiting;
  }

  void requested() {
    requests++;
    isWaiting = true;
  }

  void reported() {
    answered++;
    isWaiting = false;
  }

  /**
   * Notes a watcher that is older than the last report, because its events came first or its
   * creation has a lower revision.
   */
  void precedesReport(long requestsBefore) {
    answered = Math.max(answered, requestsBefore + 1);
  }

  boolean covers(long requestsBefore) {
    return requestsBefore < answered;
  }
}
