// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static io.cairn.spi.environment.EventLog.field;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.cairn.spi.environment.EventLog;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Catches the signals that stop a server, and raises them again after shutdown. The parent process
 * therefore sees the same exit status as with etcd.
 *
 * <p>The JDK offers signals only through {@code sun.misc.Signal}, which causes a compiler warning
 * wherever it is named. This class therefore uses reflection.
 */
public final class StopSignal {
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;

  /**
   * The signals that the server ignores, as etcd does. By default these signals terminate the
   * process. Log rotation tools, for example, send USR1.
   */
  private static final List<String> IGNORED = List.of("USR1", "ALRM", "VTALRM", "PROF", "IO");

  private final CompletableFuture<Integer> received = new CompletableFuture<>();
  private final EventLog log;

  private StopSignal(EventLog log) {
    this.log = log;
  }

  /**
   * Installs handlers for SIGTERM and SIGINT. This works even if the process was started with these
   * signals ignored.
   */
  public static StopSignal install(EventLog log) {
    StopSignal stop = new StopSignal(log);
    stop.stopOn("TERM", SIGTERM, "terminated");
    stop.stopOn("INT", SIGINT, "interrupt");
    IGNORED.forEach(name -> handle(name, () -> {}));
    // Elsewhere, the JDK may reject this name.
    if ("Linux".equals(System.getProperty("os.name"))) {
      handle("PWR", () -> {});
    }
    return stop;
  }

  /** Runs {@code action} at each SIGHUP. */
  public void onHangup(Runnable action) {
    handle("HUP", action);
  }

  /** Completes with the number of the first stop signal. */
  public CompletableFuture<Integer> received() {
    return received;
  }

  /**
   * Terminates the process by re-raising the stop signal that was received. This has no effect if
   * the process is PID 1.
   */
  public void raise() {
    int signal = received.join();
    restoreDefault(signal);
    // Raise the signal through libc. The JDK can raise a signal only while a Java handler is
    // installed for it.
    callLibc("raise", FunctionDescriptor.of(JAVA_INT, JAVA_INT), signal);
  }

  private void stopOn(String name, int number, String description) {
    Runnable stop =
        () -> {
          if (!received.isDone()) {
            log.info("received signal; shutting down", field("signal", description));
            received.complete(number);
          }
        };
    // A background job started with '&' ignores SIGINT, and the JVM installs no handler for an
    // ignored signal. Restore the default action and try again.
    if (!handle(name, stop)) {
      restoreDefault(number);
      handle(name, stop);
    }
  }

  /**
   * Installs a signal handler. Returns false if the process was set to ignore the signal (SIG_IGN).
   */
  private static boolean handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          Proxy.newProxyInstance(
              StopSignal.class.getClassLoader(),
              new Class<?>[] {handler},
              (_, _, _) -> {
                action.run(); // The JDK calls only the interface's one method.
                return null;
              });
      Object before =
          signal
              .getMethod("handle", signal, handler)
              .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
      return !handler.getField("SIG_IGN").get(null).equals(before);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot handle the signal SIG" + name, e);
    }
  }

  private static void restoreDefault(int signal) {
    // SIG_DFL is the null pointer.
    callLibc(
        "signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS), signal, MemorySegment.NULL);
  }

  @SuppressWarnings("restricted") // The launcher permits native access.
  private static void callLibc(String function, FunctionDescriptor type, Object... arguments) {
    Linker linker = Linker.nativeLinker();
    try {
      var _ =
          linker
              .downcallHandle(linker.defaultLookup().findOrThrow(function), type)
              .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function + "() of the C library", e);
    }
  }
}
