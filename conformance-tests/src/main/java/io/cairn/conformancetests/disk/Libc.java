// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Calls the functions of Linux's C library for which the JDK has no API. */
final class Libc {
  private static final int ARGUMENTS = 5;
  private static final Map<String, MethodHandle> FUNCTIONS = new ConcurrentHashMap<>();

  private Libc() {}

  /**
   * Calls a function whose arguments are integers and addresses. They travel in registers, so one
   * signature fits all. The caller must narrow a result of type {@code int}.
   *
   * @throws UntraceableException if the library lacks the function, or native access is denied
   */
  static long call(String function, long... arguments) {
    long[] all = Arrays.copyOf(arguments, ARGUMENTS);
    try {
      return (long)
          FUNCTIONS
              .computeIfAbsent(function, Libc::link)
              .invokeExact(all[0], all[1], all[2], all[3], all[4]);
    } catch (Throwable e) {
      throw new UntraceableException("anything without the function " + function + ": " + e);
    }
  }

  @SuppressWarnings("restricted") // Native calls are the purpose of this class.
  private static MethodHandle link(String function) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(function),
        FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
        Linker.Option.firstVariadicArg(1));
  }
}
