// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.util.Set;
import java.util.TreeSet;

/**
 * The simulated environment of a shared log. Faults are injected into the log only during the
 * simulation's fault phase, as they are for the members.
 */
@OnLane("simulation")
public final class SimulatedOutside implements SharedSurroundings {
  private final EventQueue queue;
  private final Rng rng;
  private final Set<Long> cutOff = new TreeSet<>();
  private boolean faults;

  /** Creates an environment without faults. */
  public SimulatedOutside(EventQueue queue, Rng rng) {
    this.queue = queue;
    this.rng = rng;
  }

  /** Enables or disables random faults in the shared log. */
  public void allowFaults(boolean allowed) {
    faults = allowed;
  }

  /** Disconnects a member from the shared log, or reconnects the member. */
  public void cutOff(long member, boolean isCut) {
    if (isCut) {
      cutOff.add(member);
    } else {
      cutOff.remove(member);
    }
  }

  /** Connects all members again. */
  public void heal() {
    cutOff.clear();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    var _ = queue.after(delayNanos, "the shared log", task);
  }

  @Override
  public Rng newRng() {
    return rng.split(Long.toString(rng.next()));
  }

  @Override
  public boolean reaches(long member) {
    return !cutOff.contains(member);
  }

  @Override
  public boolean hasFaults() {
    return faults;
  }
}
