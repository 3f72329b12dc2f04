// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import java.time.Duration;

/**
 * Notices clients on the target while the source is down, when the replay cannot. The run must then
 * stop renewing, or the leases of their dead holders would last for ever.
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
      throw new Unexplained(actual, failure);
    }
  }

  /** The target has a revision that may or may not be the source's. */
  static final class Unexplained extends ToolException {
    private static final long serialVersionUID = 1L;

    Unexplained(long revision, StepFailure cause) {
      super(
          "this command has not written revision %d of the target, and could not compare it (%s). It has stopped renewing the target's leases. Unless the clients have moved there, follow again when it has exited"
              .formatted(revision, cause.getMessage()),
          cause);
    }
  }
}
