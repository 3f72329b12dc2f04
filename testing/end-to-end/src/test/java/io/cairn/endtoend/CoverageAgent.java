// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;

/**
 * Saves JaCoCo's data in the servers that tests start, for {@code ./build coverage}. JaCoCo itself
 * writes only in a shutdown hook, but these servers are killed, halt or replace their process. What
 * a server executes after the last save is not counted.
 */
public final class CoverageAgent {
  private static final int PERIOD_MILLIS = 50;

  private CoverageAgent() {}

  /** Starts to save into a new file in {@code directory}. JaCoCo's agent must precede this one. */
  public static void premain(String directory) throws IOException {
    Path file = Files.createTempFile(Path.of(directory), "server-", ".exec");
    Runnable save = () -> save(file);
    var _ =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory())
            .scheduleWithFixedDelay(save, 0, PERIOD_MILLIS, MILLISECONDS);
    Runtime.getRuntime().addShutdownHook(new Thread(save));
  }

  private static synchronized void save(Path file) {
    try {
      Object agent = Class.forName("org.jacoco.agent.rt.RT").getMethod("getAgent").invoke(null);
      var data =
          (byte[])
              agent.getClass().getMethod("getExecutionData", boolean.class).invoke(agent, false);
      Files.move(Files.write(Path.of(file + ".new"), data), file, ATOMIC_MOVE);
    } catch (IOException | ReflectiveOperationException e) {
      System.err.println("cannot save the coverage in '" + file + "': " + e);
    }
  }
}
