// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Waits for the signals that stop a server, and re-raises them at the end, so that the parent sees
 * the same exit status as with etcd. Signals without a meaning for the server are ignored, also as
 * in etcd.
 *
 * <p>The JDK offers signals only through {@code sun.misc.Signal}, which causes a compiler warning
 * wherever it is named. This class therefore uses reflection.
 */
final class StopSignal {
  private static final List<String> STOPPING = List.of("TERM", "INT");

  /**
   * These signals are ignored. By default they terminate the process, and operators send USR1 to
   * any process with a log file.
   */
  private static final List<String> MEANINGLESS =
      List.of("USR1", "ALRM", "VTALRM", "PROF", "IO", "PWR");

  private final Class<?> type;
  private final Class<?> handlerType;
  private final Method handle;
  private final CompletableFuture<Object> received = new CompletableFuture<>();

  private StopSignal() throws ReflectiveOperationException {
    this.type = Class.forName("sun.misc.Signal");
    this.handlerType = Class.forName("sun.misc.SignalHandler");
    this.handle = type.getMethod("handle", type, handlerType);
  }

  /** Catches SIGTERM and SIGINT from now on, also if the parent process ignored them. */
  static StopSignal install(EventLog log) {
    try {
      StopSignal stop = new StopSignal();
      Object handler =
          Proxy.newProxyInstance(
              StopSignal.class.getClassLoader(),
              new Class<?>[] {stop.handlerType},
              (proxy, method, arguments) -> stop.onCall(method, arguments, log));
      Object ignore = stop.handlerType.getField("SIG_IGN").get(null);
      for (String name : STOPPING) {
        Object before = stop.handle.invoke(null, stop.signal(name), handler);
        if (ignore.equals(before)) {
          // The JVM does not handle a signal that was ignored at startup, as SIGINT is in
          // background jobs started with '&'.
          NativeSignal.restoreDefault(stop.number(name));
          var _ = stop.handle.invoke(null, stop.signal(name), handler);
        }
      }
      for (String name : MEANINGLESS) {
        var _ = stop.handle.invoke(null, stop.signal(name), ignore);
      }
      return stop;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this Java runtime lacks the module jdk.unsupported", e);
    }
  }

  /** Runs {@code action} at each SIGHUP, a signal that terminates etcd. */
  void onHangup(Runnable action) {
    Object handler =
        Proxy.newProxyInstance(
            StopSignal.class.getClassLoader(),
            new Class<?>[] {handlerType},
            (proxy, method, arguments) -> {
              if (method.getName().equals("handle")) {
                action.run();
              }
              return null;
            });
    try {
      var _ = handle.invoke(null, signal("HUP"), handler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot handle SIGHUP", e);
    }
  }

  private Object signal(String name) throws ReflectiveOperationException {
    return type.getConstructor(String.class).newInstance(name);
  }

  private int number(String name) throws ReflectiveOperationException {
    return (int) type.getMethod("getNumber").invoke(signal(name));
  }

  private Object onCall(Method method, Object[] arguments, EventLog log) {
    if (method.getName().equals("handle") && !received.isDone()) {
      boolean interrupt = arguments[0].toString().equals("SIGINT");
      log.info(
          "received signal; shutting down",
          field("signal", interrupt ? "interrupt" : "terminated"));
      received.complete(arguments[0]);
    }
    return this; // The value is ignored, because the handler's method is void.
  }

  /** Completes when a stop signal has been received. */
  CompletableFuture<Object> received() {
    return received;
  }

  /**
   * Prepares to terminate the process with the signal that it has received.
   *
   * <p>The JVM does not raise a signal that it does not handle, so a shell sends it. Starting a
   * shell takes as long as stopping the server, so the shell starts concurrently and waits for a
   * line of input. If this process exits in another way, the shell exits too. PID 1 of a container
   * simply exits.
   *
   * @return the action to run last
   */
  LastSignal prepareToRaise() {
    long pid = ProcessHandle.current().pid();
    if (pid == 1) {
      return () -> {};
    }
    Object signal = received.join();
    String name = signal.toString().substring("SIG".length());
    // A terminal sends its signals to the shell, too.
    String script = "trap '' INT TERM HUP; read line && kill -s " + name + " " + pid;
    FutureTask<Process> shell =
        new FutureTask<>(() -> new ProcessBuilder("/bin/sh", "-c", script).start());
    Thread.ofPlatform().name("last-signal").daemon().start(shell);
    return () -> raise(signal, shell);
  }

  /** Terminates the process. */
  interface LastSignal {
    /** Returns only if the signal has not terminated the process. */
    void raise() throws InterruptedException;
  }

  private void raise(Object signal, Future<Process> shell) throws InterruptedException {
    try {
      var _ = handle.invoke(null, signal, handlerType.getField("SIG_DFL").get(null));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot end by the signal received", e);
    }
    release(shell);
  }

  /**
   * Makes the shell send the signal. Returns if there is no shell, as in a minimal image.
   * Everything has stopped by then, so the process exits normally.
   */
  static void release(Future<Process> shell) throws InterruptedException {
    Process ready;
    try {
      ready = shell.get();
      try (OutputStream line = ready.getOutputStream()) {
        line.write('\n');
      }
    } catch (ExecutionException | IOException e) {
      return;
    }
    var _ = ready.waitFor();
  }
}
