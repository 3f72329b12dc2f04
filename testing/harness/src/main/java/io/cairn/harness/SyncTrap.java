// SPDX-License-Identifier: Apache-2.0
package io.cairn.harness;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A seccomp filter that blocks each sync until that call is released. Unlike a tracer, the filter
 * does not slow down other system calls. It cannot be removed, and child processes inherit it.
 *
 * <p>The filter needs Linux on x86-64 or arm64. The constants are those of seccomp_unotify(2).
 */
@SuppressWarnings("restricted")
public final class SyncTrap implements AutoCloseable {
  /**
   * A blocked call.
   *
   * @param id identifies the call for {@link #release}
   * @param thread the kernel's number of the calling thread
   * @param isMsync whether it is an {@code msync}, and not an {@code fsync} or {@code fdatasync}
   * @param arguments the first three arguments
   */
  public record Sync(long id, int thread, boolean isMsync, List<Long> arguments) {}

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private static final long PR_SET_NO_NEW_PRIVS = 38;
  private static final long SET_MODE_FILTER = 1;
  private static final long TSYNC = 1;
  private static final long SPEC_ALLOW = 1 << 2;
  private static final long NEW_LISTENER = 1 << 3;
  private static final long TSYNC_ESRCH = 1 << 4;
  private static final long WAIT_KILLABLE_RECV = 1 << 5;
  private static final long NOTIF_RECV = 0xc0502100L;
  private static final long NOTIF_SEND = 0xc0182101L;
  private static final int NOTIFICATION_BYTES = 80;
  private static final long FLAG_CONTINUE = 1;
  private static final int POLLIN = 1;

  // The BPF opcodes and seccomp return values that the filter uses.
  private static final int LOAD_WORD = 0x20;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;
  private static final int NOTIFY = 0x7fc00000;
  private static final int ALLOW = 0x7fff0000;

  /** The numbers of the system calls on one architecture. */
  private record Calls(
      int architecture,
      int fsync,
      int fdatasync,
      int msync,
      int seccomp,
      int prctl,
      int ioctl,
      int ppoll,
      int close) {}

  private static final Map<String, Calls> CALLS =
      Map.of(
          "Linux amd64", new Calls(0xc000003e, 74, 75, 26, 317, 157, 16, 271, 3),
          "Linux aarch64", new Calls(0xc00000b7, 82, 83, 227, 277, 167, 29, 73, 57));

  private final Calls calls;
  private final MethodHandle syscall;
  private final int listener;

  /**
   * Traps {@code fsync} and {@code fdatasync} of the calling thread, and of the processes that it
   * starts afterwards. This needs Linux 5.19.
   */
  public static SyncTrap forChildren() throws IOException {
    return new SyncTrap(WAIT_KILLABLE_RECV, false, "5.19");
  }

  /** Traps the syncs of all threads of this process, {@code msync} too. This needs Linux 5.7. */
  public static SyncTrap forThisProcess() throws IOException {
    return new SyncTrap(TSYNC | TSYNC_ESRCH, true, "5.7");
  }

  private SyncTrap(long scope, boolean trapsMsync, String linuxMin) throws IOException {
    String system = System.getProperty("os.name") + " " + System.getProperty("os.arch");
    Calls known = CALLS.get(system);
    if (known == null) {
      throw new IOException("syncs cannot be trapped on " + system);
    }
    calls = known;
    Linker linker = Linker.nativeLinker();
    syscall =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      long[] filter = {
        instruction(LOAD_WORD, 0, 4),
        instruction(JUMP_IF_EQUAL, 1, calls.architecture()),
        instruction(RETURN, 0, ALLOW),
        instruction(LOAD_WORD, 0, 0),
        instruction(JUMP_IF_EQUAL, trapsMsync ? 3 : 2, calls.msync()),
        instruction(JUMP_IF_EQUAL, 2, calls.fsync()),
        instruction(JUMP_IF_EQUAL, 1, calls.fdatasync()),
        instruction(RETURN, 0, ALLOW),
        instruction(RETURN, 0, NOTIFY)
      };
      MemorySegment program =
          arena.allocateFrom(
              JAVA_LONG, filter.length, arena.allocateFrom(JAVA_LONG, filter).address());
      long flags = NEW_LISTENER | SPEC_ALLOW | scope;
      boolean permitted = call(calls.prctl(), PR_SET_NO_NEW_PRIVS, 1, 0) == 0;
      listener =
          permitted ? (int) call(calls.seccomp(), SET_MODE_FILTER, flags, program.address()) : -1;
    }
    if (listener < 0) {
      throw new IOException(
          "the kernel refused the seccomp filter that traps syncs; it needs Linux " + linuxMin);
    }
  }

  /**
   * Waits until the filter blocks a sync call, and returns that call. The result is empty if the
   * wait times out or a signal interrupts it.
   */
  public Optional<Sync> await(long timeoutNanos) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment descriptor = arena.allocateFrom(JAVA_INT, listener, POLLIN);
      MemorySegment timeout =
          arena.allocateFrom(
              JAVA_LONG, timeoutNanos / NANOS_PER_SECOND, timeoutNanos % NANOS_PER_SECOND);
      MemorySegment notification = arena.allocate(NOTIFICATION_BYTES, Long.BYTES);
      return call(calls.ppoll(), descriptor.address(), 1, timeout.address()) == 1
              && call(calls.ioctl(), listener, NOTIF_RECV, notification.address()) == 0
          ? Optional.of(decode(notification))
          : Optional.empty();
    }
  }

  /** Reads a {@code struct seccomp_notif}. */
  private Sync decode(MemorySegment notification) {
    return new Sync(
        notification.get(JAVA_LONG, 0),
        notification.get(JAVA_INT, 8),
        notification.get(JAVA_INT, 16) == calls.msync(),
        LongStream.of(32, 40, 48).mapToObj(at -> notification.get(JAVA_LONG, at)).toList());
  }

  /**
   * Lets a blocked sync call proceed. This method does nothing if the process that made the call
   * has been killed.
   */
  public void release(long id) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment response = arena.allocateFrom(JAVA_LONG, id, 0, FLAG_CONTINUE << Integer.SIZE);
      var _ = call(calls.ioctl(), listener, NOTIF_SEND, response.address());
    }
  }

  /** Closes the filter's listener, which makes all remaining sync calls fail. */
  @Override
  public void close() {
    var _ = call(calls.close(), listener, 0, 0);
  }

  /**
   * Encodes a {@code sock_filter} instruction. For a comparison, {@code skipped} is the number of
   * instructions to skip if the result is true.
   */
  private static long instruction(int code, int skipped, int operand) {
    return code | (long) skipped << Short.SIZE | (long) operand << Integer.SIZE;
  }

  private long call(long number, long first, long second, long third) {
    try {
      return (long) syscall.invokeExact(number, first, second, third, 0L, 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("system call " + number + " could not be made", e);
    }
  }
}
