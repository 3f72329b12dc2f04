// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import io.cairn.spi.store.Alarm;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Blocks writes to the source with a CORRUPT alarm, under which leases do not expire either.
 *
 * <p>An alarm may name any member ID. The upper half of this ID comes from the target's cluster ID,
 * so that a later run recognizes the fence. The next 16 bits are {@link #SIGNATURE}. The rest is
 * random, so that a displaced process cannot lift its successor's fence.
 */
final class Fence {
  private static final long CLUSTER_BITS = -1L << Integer.SIZE;

  /** By these bits, the console tells a fence from real corruption. */
  private static final long SIGNATURE = 0xfe0c_0000L;

  private static final int LIFT_ATTEMPTS = 3;

  private final Side source;
  private final Retries retries;
  private final PrintStream out;
  private final Alarm own;
  private final Set<Alarm> alarms = new LinkedHashSet<>();
  private CompletableFuture<?> raising = CompletableFuture.completedFuture(true);

  Fence(Side source, Side target, Retries retries, PrintStream out) {
    this.source = source;
    this.retries = retries;
    this.out = out;
    long run = SIGNATURE | retries.host().random(1 << Short.SIZE);
    own = new Alarm((target.clusterId() & CLUSTER_BITS) | run, Alarm.Kind.CORRUPT);
    alarms.add(own);
  }

  /** Whether {@code alarm} is the fence of a switch to {@code successor}. */
  static boolean handsOverTo(Side successor, Alarm alarm) {
    return alarm.kind() == Alarm.Kind.CORRUPT
        && ((alarm.memberId() ^ successor.clusterId()) & CLUSTER_BITS) == 0;
  }

  /**
   * The fence of a copy that has diverged. It hands over to no other cluster, so no run lifts it.
   */
  static Alarm quarantining(Side copy) {
    return new Alarm((copy.clusterId() & CLUSTER_BITS) | SIGNATURE, Alarm.Kind.CORRUPT);
  }

  /** Takes over the fence of an unfinished switch. */
  void adopt(Alarm alarm) {
    if (alarms.add(alarm)) {
      printRemedy(
          "An unfinished switch blocks writes to the source. --switch finishes it. To abandon it,"
              + " run:");
    }
  }

  /** A switch that has completed since the start of this run leaves no trace but its fence. */
  void requireNoOther() throws ToolException, InterruptedException {
    if (source.alarms().stream()
        .anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT && !alarms.contains(alarm))) {
      throw new ToolException(
          "the source has a new CORRUPT alarm; another 'cairnutl follow' may have taken over");
    }
  }

  /** Lets clients write while the switch is prepared again. The caller holds the claim. */
  void liftAdopted() throws InterruptedException {
    List<Alarm> adopted = alarms.stream().filter(alarm -> !alarm.equals(own)).toList();
    if (!adopted.isEmpty()) {
      source.disarm(adopted);
      alarms.retainAll(Set.of(own));
      out.println("The alarm of the unfinished switch is disarmed, and the switch begins again.");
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

  /** Another run's fence does not suffice, because that run may lift it. */
  void requireRaised() throws ToolException, InterruptedException {
    if (!source.alarms().contains(own)) {
      throw new ToolException(
          "the source's alarm was disarmed during the switch; repeat the switch");
    }
  }

  /** Makes the source writable, or prints the command that does. Other alarms stay. */
  void lift() {
    Tasks.uninterrupted(retries, this::disarm);
  }

  private void disarm() {
    try {
      // An activation that is still in flight must not overtake the deactivation.
      boolean wasConfirmed =
          retries.host().await(raising, Host.FOREVER) && !raising.isCompletedExceptionally();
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
    out.println(introduction + "\n  " + source.access().etcdctl("alarm disarm"));
    out.flush();
  }
}
