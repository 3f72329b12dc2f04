// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.ToolException;
import java.time.Duration;

/**
 * Notices clients on the target while the source is down, when the replay cannot. The run must then
 * exit, because it would renew the leases of their dead holders for ever.
 */
final class ForeignWrites {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Host host;
  private final Side source;
  private final Side target;
  private final Position position;

  /** A revision that the source has reached, so that another run may have written it. */
  private long explained;

  ForeignWrites(Host host, Side source, Side target, Position position)
      throws InterruptedException {
    this.host = host;
    this.source = source;
    this.target = target;
    this.position = position;
    explained = target.revision();
  }

  void step() throws ToolException, InterruptedException {
    host.sleep(INTERVAL);
    long actual = target.revision();
    if (actual <= Math.max(explained, position.sent())) {
      return;
    }
    try {
      explained = Math.min(actual, source.revision());
    } catch (StepFailure failure) {
      throw new ToolException(
          "this command has not written revision %d of the target, and cannot compare it (%s). It has stopped renewing the target's leases. If clients have moved to the target, make sure that the source is stopped. Otherwise follow again at once, because both clusters may be accepting writes"
              .formatted(actual, failure.getMessage()),
          failure);
    }
  }
}
