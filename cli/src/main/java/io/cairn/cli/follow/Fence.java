// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.cli.command.ToolException;
import io.cairn.spi.store.Alarm;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Blocks writes to the source with a CORRUPT alarm, under which leases do not expire either.
 *
 * <p>An alarm may name any member ID. The upper half of this ID comes from the target's cluster ID,
 * so that a later run recognizes the fence. The lower half is random, so that a displaced process
 * cannot lift its successor's fence.
 */
final class Fence {
  private static final long CLUSTER_BITS = -1L << Integer.SIZE;
  private static final int LIFT_ATTEMPTS = 3;

  private final Side source;
  private final Retries retries;
  private final PrintStream out;
  private final Alarm own;
  private final Set<Alarm> alarms = new HashSet<>();
  private CompletableFuture<?> raising = CompletableFuture.completedFuture(true);

  Fence(Side source, Side target, Retries retries, PrintStream out) {
    this.source = source;
    this.retries = retries;
    this.out = out;
    long run = Integer.toUnsignedLong(ThreadLocalRandom.current().nextInt());
    own = new Alarm((target.clusterId() & CLUSTER_BITS) | run, Alarm.Kind.CORRUPT);
    alarms.add(own);
  }

  /** Whether {@code alarm} is the fence of a switch to {@code successor}. */
  static boolean handsOverTo(Side successor, Alarm alarm) {
    return alarm.kind() == Alarm.Kind.CORRUPT
        && ((alarm.memberId() ^ successor.clusterId()) & CLUSTER_BITS) == 0;
  }

  /** Takes over the fence of an unfinished switch. */
  void adopt(Alarm alarm) {
    if (alarms.add(alarm)) {
      printRemedy(
          "An unfinished switch blocks writes to the source. --switch finishes it. To abandon it,"
              + " run:");
    }
  }

  void raise() throws ToolException, InterruptedException {
    // The remedy comes first, because the process may be killed at any moment.
    printRemedy(
        "Blocking writes to the source. To abandon the switch before clients use the target, run:");
    raising =
        source.store().maintenance().alarm(LOCAL, Alarm.Action.ACTIVATE, own).toCompletableFuture();
    var _ = retries.attempts(1, () -> source.await(raising));
  }

  boolean isRaised() throws InterruptedException {
    return source.alarms().contains(own);
  }

  /** Makes the source writable, or prints the command that does. Other alarms stay. */
  void lift() {
    // An activation that is still in flight must not overtake the deactivation.
    boolean wasConfirmed = raising.handle((_, failure) -> failure == null).join();
    // A thread of its own keeps a signal from interrupting the attempts.
    CompletableFuture.runAsync(() -> disarm(wasConfirmed), Thread::startVirtualThread).join();
  }

  private void disarm(boolean wasConfirmed) {
    try {
      var _ = retries.attempts(LIFT_ATTEMPTS, Retries.asStep(() -> source.disarm(alarms)));
      if (!wasConfirmed) {
        printRemedy(
            "The switch is abandoned, but its alarm may still arrive. If the source refuses writes,"
                + " run:");
      } else if (retries.attempts(LIFT_ATTEMPTS, source::alarms).isEmpty()) {
        out.println("The switch is abandoned, and the source accepts writes again.");
      } else {
        out.println(
            "The switch is abandoned, and its alarm is disarmed. The source has other alarms.");
      }
    } catch (ToolException | InterruptedException e) {
      printRemedy("THE SOURCE MAY STILL REFUSE WRITES (" + e.getMessage() + "). Run:");
    }
  }

  private void printRemedy(String introduction) {
    out.println(introduction + "\n  " + source.etcdctl("alarm disarm"));
    out.flush();
  }
}
