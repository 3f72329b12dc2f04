// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.spi.plugin.Option.Type.BOOL;
import static io.cairn.spi.plugin.Option.Type.DURATION;
import static io.cairn.spi.plugin.Option.Type.SIGNED;
import static io.cairn.spi.plugin.Option.Type.TEXT;
import static io.cairn.spi.plugin.Option.Type.WORDS;

import java.util.List;

/** The options for auditing, monitoring, logging and tracing. */
final class ServiceOptions {
  private static final String NO_PPROF =
      "the profiles are those of Go; use jcmd with the id of the process";

  private ServiceOptions() {}

  static List<OptionSection> sections() {
    return List.of(AuditLogOptions.section(), monitoring(), logging(), tracing());
  }

  private static OptionSection monitoring() {
    return new OptionSection("Profiling and Monitoring")
        .addIgnored("enable-pprof", BOOL, "false", NO_PPROF, "Profiles of the process over HTTP.")
        .add("metrics", TEXT, "basic", "How much is measured: 'basic' or 'extensive'.");
  }

  private static OptionSection logging() {
    return new OptionSection("Logging")
        .add("logger", TEXT, "zap", "Form of the log lines; only 'zap'.")
        .add("log-outputs", WORDS, "default", "'stderr', 'stdout', 'systemd/journal' or files.")
        .add("log-level", TEXT, "info", "debug, info, warn, error, panic or fatal.")
        .add("log-format", TEXT, "json", "'json' or 'console'.")
        .add(
            "warning-unary-request-duration",
            DURATION,
            "300ms",
            "Duration from which the log warns of slow requests.")
        .add("enable-log-rotation", BOOL, "false", "Begin a new log file when one is full.")
        .add(
            "log-rotation-config-json",
            TEXT,
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false,"
                + " \"compress\": false}",
            "When a log file is full, and which ones to keep.");
  }

  private static OptionSection tracing() {
    return new OptionSection("Distributed tracing")
        .add("enable-distributed-tracing", BOOL, "false", "Send traces of requests.")
        .add("distributed-tracing-address", TEXT, "localhost:4317", "Where to send them.")
        .add("distributed-tracing-service-name", TEXT, "etcd", "Name of the service.")
        .add("distributed-tracing-instance-id", TEXT, "", "Id of this member.")
        .add("distributed-tracing-sampling-rate", SIGNED, "0", "Traced requests per million.");
  }
}
