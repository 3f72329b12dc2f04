// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name under which {@code pgrep} and {@code top} show the server, in place of "java". */
public final class ProcessName {
  private static final Path FILE = Path.of("/proc/self/comm");

  private ProcessName() {}

  /** Sets the name, if the system permits that. */
  public static void set(EventLog log) {
    try {
      Files.writeString(FILE, "cairn");
    } catch (IOException e) {
      log.log(EventLog.Level.DEBUG, "cannot name the process", field("error", e.toString()));
    }
  }
}
