// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import io.cairn.harness.SyncTrap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds each thread of this process at the entry of a sync, until a listener has returned. strace
 * cannot do that, and does not see what is written through a memory map.
 *
 * <p>A {@link SyncTrap} cannot be removed, so it is set only for a subject that needs it.
 */
final class OwnSyncs {
  /** Receives the syncs, on the thread of the trap. It must not sync anything itself. */
  interface Listener {
    /** A thread is about to sync the file that it has open as {@code descriptor}. */
    void beforeFsync(int descriptor);

    /** A thread is about to sync the files that are mapped at these addresses. */
    void beforeMsync(long address, long length);
  }

  private static final int MS_SYNC = 4;

  // Written by the thread that traces, and read by the thread of the trap.
  private static volatile @Nullable Listener listener;
  private static volatile boolean isTrapped;

  private OwnSyncs() {}

  static boolean isTrapped() {
    return isTrapped;
  }

  /** Replaces the listener. Without one, syncs pass at once. */
  static void listen(@Nullable Listener next) {
    listener = next;
  }

  /** Sets the trap for the rest of this process's life. */
  static void trap() throws IOException {
    SyncTrap trap = SyncTrap.forThisProcess();
    Thread.ofPlatform().name("sync-trap").daemon().start(() -> serve(trap));
    isTrapped = true;
  }

  private static void serve(SyncTrap trap) {
    while (true) {
      trap.await(TimeUnit.DAYS.toNanos(1))
          .ifPresent(sync -> {
            tell(sync);
            trap.release(sync.id());
          });
    }
  }

  private static void tell(SyncTrap.Sync sync) {
    Listener present = listener;
    // The descriptors and addresses of a child process mean nothing here.
    if (present == null || !Files.exists(Path.of("/proc/self/task/" + sync.thread()))) {
      return;
    }
    List<Long> arguments = sync.arguments();
    if (!sync.isMsync()) {
      present.beforeFsync(arguments.get(0).intValue());
    } else if ((arguments.get(2) & MS_SYNC) != 0) {
      present.beforeMsync(arguments.get(0), arguments.get(1));
    }
  }
}
