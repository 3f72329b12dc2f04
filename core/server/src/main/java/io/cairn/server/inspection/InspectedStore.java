// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.server.requests.HookedStore;
import io.cairn.server.requests.PacedCalls;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.StoreService;
import java.nio.file.Path;

/** Creates the store that transports serve. It measures requests, and can be inspected. */
public final class InspectedStore {
  private InspectedStore() {}

  /**
   * Wraps the store of a member that has caught up with its cluster.
   *
   * @param store the store with its interceptors and its audit log
   * @param slowNanos the duration above which a request is logged
   */
  public static StoreService of(
      StoreService store,
      Kernel kernel,
      AccessPlugin.Parts access,
      Scheduler scheduler,
      TimeSource time,
      EventLog log,
      long slowNanos,
      PacedCalls paced,
      Path dataDirectory) {
    Lane lane = scheduler.lane("load");
    Meter meter =
        new Meter(new LoadCounters(time, scheduler, lane), access, time, log, slowNanos, paced);
    RevisionClock clock = new RevisionClock(time, kernel.published().state().revision());
    kernel.published().listen((_, state) -> clock.reached(state.revision()));
    UndoRuns undos = new UndoRuns(store, clock, lane, scheduler.lane("undo"), log, dataDirectory);
    Inspector inspector = new Inspector(store, kernel, clock, meter, lane, undos);
    kernel.peerInspection().respondWith(inspector::respondToPeer);
    return HookedStore.of(store, meter, inspector::respond);
  }
}
