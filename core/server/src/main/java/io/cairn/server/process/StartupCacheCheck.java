// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import java.lang.management.ManagementFactory;

/**
 * Reports a start-up cache that Java has rejected. The launcher turns off Java's own message, which
 * is not in the log's format.
 */
public final class StartupCacheCheck {
  private static final String OPTION = "-XX:AOTCache=";

  private StartupCacheCheck() {}

  public static void warnIfUnused(EventLog log) {
    if (System.getProperty("java.vm.info", "").contains("sharing")) {
      return;
    }
    for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      if (option.startsWith(OPTION)) {
        log.warn(
            "Java cannot use the start-up cache, so this member starts slowly; copy the"
                + " installation with the times of its files, and check CAIRN_JAVA_OPTIONS",
            field("path", option.substring(OPTION.length())));
      }
    }
  }
}
