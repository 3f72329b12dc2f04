// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.spi.plugin.Option.Type.BOOL;
import static io.cairn.spi.plugin.Option.Type.DURATION;
import static io.cairn.spi.plugin.Option.Type.SIGNED;
import static io.cairn.spi.plugin.Option.Type.TEXT;
import static io.cairn.spi.plugin.Option.Type.UNSIGNED;
import static io.cairn.spi.plugin.Option.Type.URLS;

import java.util.List;

/** The options for the member, its cluster and its storage. */
final class StoreOptions {
  private static final String BBOLT = "they tune bbolt, which Cairn does not use; see --backend";

  private static final String LOG_SIZE =
      "the log is truncated by size, and old segments are removed at once";

  private static final String PACE = "compaction adapts its pace to the write load";

  private static final String PINGS = "members detect broken connections with pings";

  private static final String REUSED = "addresses of recently closed connections are always reused";

  private static final String DOWNGRADE = "there is no older data format to downgrade to";

  private static final String V2 = "Cairn has no v2 store";

  private static final String PORTS = "two members on one port would receive each other's requests";

  private StoreOptions() {}

  static List<OptionSection> sections() {
    return List.of(member(), clustering());
  }

  /** The sections that etcd's help shows last. */
  static List<OptionSection> lastSections() {
    return List.of(features(), unsafe());
  }

  private static OptionSection member() {
    return new OptionSection("Member")
        .add("name", TEXT, "default", "Name of this member.")
        .add("data-dir", TEXT, "", "Data directory; <name>.etcd if empty.")
        .add("wal-dir", TEXT, "", "Directory of the write-ahead log, for example on another disk.")
        .add(
            "memory-budget",
            TEXT,
            "",
            "Memory of the process, such as 2G; by default 384M, plus spare memory for " + "reads.")
        .add(
            "index-memory-limit",
            TEXT,
            "",
            "Memory limit of the key index, such as 1G, at which puts are refused; by default"
                + " derived from system memory.")
        .add("config-file", TEXT, "", "Configuration file; all other options are then ignored.")
        .add("version", BOOL, "false", "Print the version and exit.")
        .add("listen-peer-urls", URLS, "http://localhost:2380", "URLs to listen on for peers.")
        .add("listen-client-urls", URLS, "http://localhost:2379", "URLs to listen on for clients.")
        .add("heartbeat-interval", UNSIGNED, "100", "Milliseconds between heartbeats.")
        .add("election-timeout", UNSIGNED, "1000", "Election timeout in milliseconds.")
        .add(
            "initial-election-tick-advance",
            BOOL,
            "true",
            "Shorten the first election timeout after a start.")
        .add("quota-backend-bytes", SIGNED, "0", "Storage quota in bytes; 0 means 2 GiB.")
        .add("max-txn-ops", UNSIGNED, "128", "Maximum operations in a transaction.")
        .add("max-request-bytes", UNSIGNED, "1572864", "Maximum size of a client request.")
        .add(
            "max-concurrent-streams",
            UNSIGNED,
            "4294967295",
            "Maximum concurrent calls per connection.")
        .add("grpc-keepalive-min-time", DURATION, "5s", "Minimum time between a client's pings.")
        .add("grpc-keepalive-interval", DURATION, "2h", "Time between the server's pings.")
        .add("grpc-keepalive-timeout", DURATION, "20s", "Timeout of the server's pings.")
        .addIgnored("snapshot-count", UNSIGNED, "10000", LOG_SIZE, "Entries between snapshots.")
        .addIgnored("max-snapshots", UNSIGNED, "5", LOG_SIZE, "Number of snapshot files to keep.")
        .addIgnored("max-wals", UNSIGNED, "5", LOG_SIZE, "Number of WAL files to keep.")
        .addIgnored("memory-mlock", BOOL, "false", BBOLT, "Keep the database in memory.")
        .addIgnored("backend-bbolt-freelist-type", TEXT, "", BBOLT, "Type of bbolt's free list.")
        .addIgnored(
            "backend-batch-interval", DURATION, "0s", BBOLT, "Time between bbolt's commits.")
        .addIgnored(
            "backend-batch-limit", SIGNED, "0", BBOLT, "Operations between bbolt's commits.")
        .addIgnored(
            "socket-reuse-port",
            BOOL,
            "false",
            PORTS,
            "Share listening ports with other processes.")
        .addIgnored(
            "socket-reuse-address",
            BOOL,
            "false",
            REUSED,
            "Reuse addresses of recently closed connections.")
        .addIgnored("raft-read-timeout", DURATION, "5s", PINGS, "Read timeout between members.")
        .addIgnored("raft-write-timeout", DURATION, "5s", PINGS, "Write timeout between members.")
        .add("feature-gates", TEXT, "", "Features to turn on or off: Name=true[,Name=false...].");
  }

  private static OptionSection clustering() {
    String advertised = "http://localhost:2380";
    OptionSection section = new OptionSection("Clustering");
    section
        .add(
            "initial-advertise-peer-urls",
            URLS,
            advertised,
            "URLs by which other members reach this one.")
        .add("initial-cluster", TEXT, "default=" + advertised, "Initial members: name=URL,...")
        .add("initial-cluster-state", TEXT, "new", "'new', or 'existing' to join a cluster.")
        .add(
            "initial-cluster-token", TEXT, "etcd-cluster", "Token that distinguishes new clusters.")
        .add(
            "advertise-client-urls",
            URLS,
            "http://localhost:2379",
            "URLs by which clients reach this member.")
        .add(
            "auto-rejoin",
            BOOL,
            "false",
            "Join, or return after the loss of the log, without an operator.")
        .add(
            "strict-reconfig-check",
            BOOL,
            "true",
            "Refuse membership changes that would lose the quorum.")
        .add("pre-vote", BOOL, "true", "Run a pre-vote before an election.")
        .add("auto-compaction-mode", TEXT, "periodic", "'periodic' or 'revision'.")
        .add(
            "auto-compaction-retention",
            TEXT,
            "0",
            "History to keep, as hours, a duration or revisions; 0 disables auto compaction.");
    DiscoveryOptions.addTo(section);
    return section.addIgnored(
        "v2-deprecation", TEXT, "write-only", V2, "Phase of the deprecation of etcd's v2 store.");
  }

  private static OptionSection features() {
    return new OptionSection("Features")
        .add(
            "watch-progress-notify-interval",
            DURATION,
            "0s",
            "Time between progress notifications; 0 means 10m.")
        .addIgnored(
            "snapshot-catchup-entries",
            UNSIGNED,
            "5000",
            LOG_SIZE,
            "Log entries kept for lagging followers.")
        .add("max-learners", SIGNED, "1", "Maximum number of learners.")
        .add(
            "learner-serves-reads",
            BOOL,
            "false",
            "Serve reads and watches while this member is a learner.")
        .add(
            "auto-repair",
            BOOL,
            "true",
            "Rebuild a damaged or diverged storage engine from the cluster.")
        .add(
            "scrub-period",
            DURATION,
            "1h",
            "Time between passes that verify the storage engine; 0: off.")
        .add(
            "repair-limit",
            UNSIGNED,
            "5",
            "Repairs within an hour before a member stops; 0: no limit.")
        .add("corrupt-check-time", DURATION, "0s", "Time between corruption checks of all data.")
        .add(
            "compact-hash-check-time",
            DURATION,
            "1m",
            "Time between checks of the compaction hash.")
        .addIgnored(
            "compaction-batch-limit", SIGNED, "0", PACE, "Revisions deleted per compaction batch.")
        .addIgnored(
            "compaction-sleep-interval", DURATION, "0s", PACE, "Pause between compaction batches.")
        .addIgnored(
            "downgrade-check-time", DURATION, "5s", DOWNGRADE, "Time between downgrade checks.")
        .add(
            "warning-apply-duration",
            DURATION,
            "100ms",
            "Threshold above which slow applies are logged.")
        .addIgnored(
            "bootstrap-defrag-threshold-megabytes",
            UNSIGNED,
            "0",
            BBOLT,
            "Free space that triggers defragmentation at start.");
  }

  private static OptionSection unsafe() {
    return new OptionSection("Unsafe features")
        .add(
            "force-new-cluster",
            BOOL,
            "false",
            "Continue as a one-member cluster, removing all others.")
        .add(
            "accept-data-loss",
            BOOL,
            "false",
            "Continue a recovery that was refused because it may lose acknowledged writes.")
        .add("unsafe-no-fsync", BOOL, "false", "Disable fsync; a power cut loses data.");
  }
}
