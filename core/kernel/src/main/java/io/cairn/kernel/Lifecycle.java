// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import java.util.ArrayList;
import java.util.List;

/** Starts the parts of a kernel in the order of their addition, and stops them in the reverse. */
final class Lifecycle {
  private final List<Runnable> starts = new ArrayList<>();
  private final List<Runnable> stops = new ArrayList<>();

  void add(Runnable start, Runnable stop) {
    onStart(start);
    onStop(stop);
  }

  void onStart(Runnable start) {
    starts.add(start);
  }

  void onStop(Runnable stop) {
    stops.add(stop);
  }

  void start() {
    starts.forEach(Runnable::run);
  }

  /** Stops all parts, also those that a failed start has not reached. */
  void stop() {
    stops.reversed().forEach(Runnable::run);
  }
}
