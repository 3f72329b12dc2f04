// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.server.option.OptionSection;
import io.cairn.spi.plugin.Option;

/** The options of etcd that are accepted and have no effect. */
final class IgnoredOptions {
  static final OptionSection SECTION = new OptionSection("Without effect");

  private static final String BBOLT = "they tune bbolt, which Cairn does not use; see --backend";
  private static final String LOG_SIZE =
      "the log is truncated by size, and old segments are removed at once";
  private static final String PACE = "compaction adapts its pace to the write load";
  private static final String PINGS = "members detect broken connections with pings";
  private static final String REUSED = "addresses of recently closed connections are always reused";
  private static final String DOWNGRADE = "a downgrade lasts until an operator cancels it";
  private static final String V2 = "Cairn has no v2 store";
  private static final String PORTS = "two members on one port would receive each other's requests";
  private static final String NO_PPROF = "pprof is specific to Go; use jcmd with the process ID";

  static {
    ignore("snapshot-count", Option.Type.UNSIGNED, "10000", LOG_SIZE);
    ignore("max-snapshots", Option.Type.UNSIGNED, "5", LOG_SIZE);
    ignore("max-wals", Option.Type.UNSIGNED, "5", LOG_SIZE);
    ignore("snapshot-catchup-entries", Option.Type.UNSIGNED, "5000", LOG_SIZE);
    ignore("memory-mlock", Option.Type.BOOL, "false", BBOLT);
    ignore("backend-bbolt-freelist-type", Option.Type.TEXT, "", BBOLT);
    ignore("backend-batch-interval", Option.Type.DURATION, "0s", BBOLT);
    ignore("backend-batch-limit", Option.Type.SIGNED, "0", BBOLT);
    ignore("bootstrap-defrag-threshold-megabytes", Option.Type.UNSIGNED, "0", BBOLT);
    ignore("socket-reuse-port", Option.Type.BOOL, "false", PORTS);
    ignore("socket-reuse-address", Option.Type.BOOL, "false", REUSED);
    ignore("raft-read-timeout", Option.Type.DURATION, "5s", PINGS);
    ignore("raft-write-timeout", Option.Type.DURATION, "5s", PINGS);
    ignore("v2-deprecation", Option.Type.TEXT, "write-only", V2);
    ignore("compaction-batch-limit", Option.Type.SIGNED, "0", PACE);
    ignore("compaction-sleep-interval", Option.Type.DURATION, "0s", PACE);
    ignore("downgrade-check-time", Option.Type.DURATION, "5s", DOWNGRADE);
    ignore("enable-pprof", Option.Type.BOOL, "false", NO_PPROF);
  }

  private IgnoredOptions() {}

  private static void ignore(String name, Option.Type type, String byDefault, String reason) {
    SECTION.add(Option.of(name, type, byDefault, "").ignored(reason));
  }
}
