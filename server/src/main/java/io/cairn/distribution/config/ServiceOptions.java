// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.spi.plugin.Option.Type.BOOL;
import static io.cairn.spi.plugin.Option.Type.DURATION;
import static io.cairn.spi.plugin.Option.Type.SIGNED;
import static io.cairn.spi.plugin.Option.Type.TEXT;
import static io.cairn.spi.plugin.Option.Type.WORDS;

import java.util.List;

/** The options for backup, auditing, monitoring, logging and tracing. */
final class ServiceOptions {
  private static final String NO_PPROF = "pprof is specific to Go; use jcmd with the process ID";

  private ServiceOptions() {}

  static List<OptionSection> sections() {
    return List.of(
        ArchiveSettings.section(), AuditLogOptions.section(), monitoring(), logging(), tracing());
  }

  private static OptionSection monitoring() {
    return new OptionSection("Profiling and Monitoring")
        .addIgnored(
            "enable-pprof", BOOL, "false", NO_PPROF, "Serve profiles of the process over HTTP.")
        .add("metrics", TEXT, "basic", "Level of detail: 'basic' or 'extensive'.");
  }

  private static OptionSection logging() {
    return new OptionSection("Logging")
        .add("logger", TEXT, "zap", "Logger; only 'zap'.")
        .add("log-outputs", WORDS, "default", "'stderr', 'stdout', 'systemd/journal' or files.")
        .add("log-level", TEXT, "info", "debug, info, warn, error, panic or fatal.")
        .add("log-format", TEXT, "json", "'json' or 'console'.")
        .add(
            "warning-unary-request-duration",
            DURATION,
            "300ms",
            "Threshold above which slow requests are logged.")
        .add("enable-log-rotation", BOOL, "false", "Rotate the log file.")
        .add(
            "log-rotation-config-json",
            TEXT,
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false,"
                + " \"compress\": false}",
            "Size limit and retention of log files, as JSON.");
  }

  private static OptionSection tracing() {
    return new OptionSection("Distributed tracing")
        .add("enable-distributed-tracing", BOOL, "false", "Send traces of requests.")
        .add(
            "distributed-tracing-address",
            TEXT,
            "localhost:4317",
            "Address of the trace collector.")
        .add("distributed-tracing-service-name", TEXT, "etcd", "Name of the service.")
        .add("distributed-tracing-instance-id", TEXT, "", "Instance ID of this member.")
        .add("distributed-tracing-sampling-rate", SIGNED, "0", "Traced requests per million.");
  }
}
