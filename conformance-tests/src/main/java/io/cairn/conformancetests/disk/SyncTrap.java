// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds each thread of this process at the entry of a sync, until a listener has returned. strace
 * cannot do that, and does not see what is written through a memory map.
 *
 * <p>The trap is a seccomp filter with a listener (seccomp_unotify(2), Linux 5.7). A filter cannot
 * be removed and child processes inherit it, so it is set only for a subject that needs it.
 */
final class SyncTrap {
  /** Receives the syncs, on the thread of the trap. It must not sync anything itself. */
  interface Listener {
    /** A thread is about to sync the file that it has open as {@code descriptor}. */
    void beforeFsync(int descriptor);

    /** A thread is about to sync the files that are mapped at these addresses. */
    void beforeMsync(long address, long length);
  }

  /** The numbers that differ between architectures. */
  private record Calls(int architecture, int seccomp, int fsync, int fdatasync, int msync) {
    static Calls ofThisMachine() throws IOException {
      return switch (System.getProperty("os.arch")) {
        case "amd64" -> new Calls(0xc000003e, 317, 74, 75, 26);
        case "aarch64" -> new Calls(0xc00000b7, 277, 82, 83, 227);
        default -> throw new IOException("the processor is neither amd64 nor arm64");
      };
    }
  }

  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SET_MODE_FILTER = 1;

  /** TSYNC, SPEC_ALLOW, NEW_LISTENER and TSYNC_ESRCH: all threads, at their former speed. */
  private static final int FILTER_FLAGS = 1 | 4 | 8 | 16;

  private static final int LOAD = 0x20;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;
  private static final int ALLOW = 0x7fff0000;
  private static final int NOTIFY = 0x7fc00000;

  private static final long RECEIVE = 0xc0502100L;
  private static final long RESPOND = 0xc0182101L;
  private static final int CONTINUE = 1;
  private static final int MS_SYNC = 4;

  // Written by the thread that traces, and read by the thread of the trap.
  private static volatile @Nullable Listener listener;
  private static volatile boolean isSet;

  private SyncTrap() {}

  static boolean isSet() {
    return isSet;
  }

  /** Replaces the listener. Without one, syncs pass at once. */
  static void listen(@Nullable Listener next) {
    listener = next;
  }

  /** Sets the trap for the rest of this process's life. */
  static void set() throws IOException {
    Calls calls = Calls.ofThisMachine();
    long notifications;
    try (Arena arena = Arena.ofConfined()) {
      Libc.call("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
      long program = program(calls, arena).address();
      notifications = Libc.call("syscall", calls.seccomp, SET_MODE_FILTER, FILTER_FLAGS, program);
    }
    if (notifications < 0) {
      throw new IOException("the system refuses a seccomp filter with a listener");
    }
    Thread.ofPlatform().name("sync-trap").daemon().start(() -> serve(notifications, calls));
    isSet = true;
  }

  /** Returns a {@code struct sock_fprog} that reports the three syncs. */
  private static MemorySegment program(Calls calls, Arena arena) {
    int[][] instructions = {
      {LOAD, 0, 4},
      {JUMP_IF_EQUAL, 1, calls.architecture},
      {RETURN, 0, ALLOW},
      {LOAD, 0, 0},
      {JUMP_IF_EQUAL, 3, calls.fsync},
      {JUMP_IF_EQUAL, 2, calls.fdatasync},
      {JUMP_IF_EQUAL, 1, calls.msync},
      {RETURN, 0, ALLOW},
      {RETURN, 0, NOTIFY}
    };
    // Each is an operation, the distance of its jump, and a constant. Both machines are
    // little-endian.
    int[] words =
        Arrays.stream(instructions)
            .flatMapToInt(each -> IntStream.of(each[0] | each[1] << 16, each[2]))
            .toArray();
    MemorySegment program = arena.allocate(JAVA_LONG, 2);
    program.set(JAVA_SHORT, 0, (short) instructions.length);
    program.set(ADDRESS, 8, arena.allocateFrom(JAVA_INT, words));
    return program;
  }

  private static void serve(long notifications, Calls calls) {
    MemorySegment request = Arena.global().allocate(JAVA_LONG, 10); // struct seccomp_notif
    MemorySegment response = Arena.global().allocate(JAVA_LONG, 3); // struct seccomp_notif_resp
    response.set(JAVA_INT, 20, CONTINUE);
    while (true) {
      request.fill((byte) 0);
      // The call fails if a signal interrupts this thread or the one that syncs.
      if ((int) Libc.call("ioctl", notifications, RECEIVE, request.address()) == 0) {
        tell(request, calls);
        response.set(JAVA_LONG, 0, request.get(JAVA_LONG, 0));
        Libc.call("ioctl", notifications, RESPOND, response.address());
      }
    }
  }

  private static void tell(MemorySegment request, Calls calls) {
    Listener present = listener;
    // The descriptors and addresses of a child process mean nothing here.
    if (present == null || !Files.exists(Path.of("/proc/self/task/" + request.get(JAVA_INT, 8)))) {
      return;
    }
    long first = request.get(JAVA_LONG, 32);
    if (request.get(JAVA_INT, 16) != calls.msync) {
      present.beforeFsync((int) first);
    } else if ((request.get(JAVA_LONG, 48) & MS_SYNC) != 0) {
      present.beforeMsync(first, request.get(JAVA_LONG, 40));
    }
  }
}
