// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.options.KernelOptions;

/**
 * Parameters of watches.
 *
 * @param progressMillis the interval of progress notifications
 * @param fragmentBytes the encoded size at which a response is split, if the watcher allows
 *     fragments
 * @param catchUpBytes the memory limit for events that were read from the engine and not yet
 *     consumed by their streams
 */
public record WatchOptions(int progressMillis, int fragmentBytes, long catchUpBytes) {

  /** Derives the watch parameters from the kernel's options. */
  public static WatchOptions of(KernelOptions options) {
    KernelOptions.Watch watch = options.watch();
    return new WatchOptions(
        watch.progressMillis(),
        watch.fragmentBytes(),
        // Events read from the engine have the same memory limit as the recent log.
        options.memory().recentBytes());
  }
}
