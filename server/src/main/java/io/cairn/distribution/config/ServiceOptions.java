// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.distribution.config.Option.Kind.BOOL;
import static io.cairn.distribution.config.Option.Kind.DURATION;
import static io.cairn.distribution.config.Option.Kind.SIGNED;
import static io.cairn.distribution.config.Option.Kind.TEXT;
import static io.cairn.distribution.config.Option.Kind.URLS;
import static io.cairn.distribution.config.Option.Kind.WORDS;
import static io.cairn.distribution.config.OptionSection.WORKS;

import io.cairn.distribution.config.Option.Support;
import java.util.List;

/** The options for security and observability. */
final class ServiceOptions {
  private static final Support NO_PPROF =
      new Support.NoEffect("the profiles are those of Go; use jcmd with the id of the process");

  private ServiceOptions() {}

  static List<OptionSection> sections() {
    return List.of(
        security(),
        AuditLogOptions.addTo(AuthOptions.section()),
        monitoring(),
        logging(),
        tracing());
  }

  private static OptionSection security() {
    return SecurityOptions.section()
        .add("cors", WORDS, "*", WORKS, "Origins whose pages may read HTTP responses.")
        .add("host-whitelist", WORDS, "*", WORKS, "Host names under which HTTP clients may ask.");
  }

  private static OptionSection monitoring() {
    return new OptionSection("Profiling and Monitoring")
        .add("enable-console", BOOL, "true", WORKS, "Serve the console at /console.")
        .add("enable-pprof", BOOL, "false", NO_PPROF, "Profiles of the process over HTTP.")
        .add("metrics", TEXT, "basic", WORKS, "How much is measured: 'basic' or 'extensive'.")
        .add(
            "listen-metrics-urls",
            URLS,
            "",
            WORKS,
            "URLs to listen on for metrics and health checks only.");
  }

  private static OptionSection logging() {
    return new OptionSection("Logging")
        .add("logger", TEXT, "zap", WORKS, "Form of the log lines; only 'zap'.")
        .add(
            "log-outputs",
            WORDS,
            "default",
            WORKS,
            "'stderr', 'stdout', 'systemd/journal' or files.")
        .add("log-level", TEXT, "info", WORKS, "debug, info, warn, error, panic or fatal.")
        .add("log-format", TEXT, "json", WORKS, "'json' or 'console'.")
        .add(
            "warning-unary-request-duration",
            DURATION,
            "300ms",
            WORKS,
            "Duration from which the log warns of slow requests.")
        .add("enable-log-rotation", BOOL, "false", WORKS, "Begin a new log file when one is full.")
        .add(
            "log-rotation-config-json",
            TEXT,
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false,"
                + " \"compress\": false}",
            WORKS,
            "When a log file is full, and which ones to keep.");
  }

  private static OptionSection tracing() {
    return new OptionSection("Distributed tracing")
        .add("enable-distributed-tracing", BOOL, "false", WORKS, "Send traces of requests.")
        .add("distributed-tracing-address", TEXT, "localhost:4317", WORKS, "Where to send them.")
        .add("distributed-tracing-service-name", TEXT, "etcd", WORKS, "Name of the service.")
        .add("distributed-tracing-instance-id", TEXT, "", WORKS, "Id of this member.")
        .add(
            "distributed-tracing-sampling-rate",
            SIGNED,
            "0",
            WORKS,
            "Traced requests per million.");
  }
}
