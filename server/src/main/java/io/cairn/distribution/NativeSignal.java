// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** The C library's {@code signal}, for signals that the JDK does not support. */
final class NativeSignal {
  private NativeSignal() {}

  /** Gives a signal its default action ({@code SIG_DFL}, which is a null pointer). */
  @SuppressWarnings("restricted") // The launcher permits native access, for the storage engines.
  static void restoreDefault(int signal) {
    Linker linker = Linker.nativeLinker();
    MethodHandle function =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("signal"),
            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    try {
      var _ = (MemorySegment) function.invokeExact(signal, MemorySegment.NULL);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot restore the default action of signal " + signal, e);
    }
  }
}
