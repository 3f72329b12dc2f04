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
  private static final String BBOLT =
      "they tune bbolt, which Cairn does not use; look at --backend";

  private static final String LOG_SIZE =
      "the log is cut by its size, and what is cut off is removed at once";

  private static final String PACE = "compaction goes at the pace of the writes beside it";

  private static final String PINGS = "members ping each other and find broken connections by that";

  private static final String REUSED =
      "ports of connections that have just ended are used again in any case";

  private static final String DOWNGRADE =
      "there is no older version of the data's format to go back to";

  private static final String V2 = "Cairn has no v2 store";

  private static final String PORTS =
      "of two members at one port, each would get requests that are meant for the other";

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
        .add("wal-dir", TEXT, "", "Directory of the log, such as one on another disk.")
        .add(
            "memory-budget",
            TEXT,
            "",
            "Memory of the process, such as 2G; if empty 384M, and spare memory for reads.")
        .add(
            "index-memory-limit",
            TEXT,
            "",
            "Size of the key index at which puts are refused, such as 1G; if empty, by system"
                + " memory.")
        .add("config-file", TEXT, "", "Configuration file, in place of all other options.")
        .add("version", BOOL, "false", "Print the version and exit.")
        .add(
            "listen-peer-urls",
            URLS,
            "http://localhost:2380",
            "URLs to listen on for other members.")
        .add("listen-client-urls", URLS, "http://localhost:2379", "URLs to listen on for clients.")
        .add("heartbeat-interval", UNSIGNED, "100", "Milliseconds between heartbeats.")
        .add(
            "election-timeout",
            UNSIGNED,
            "1000",
            "Milliseconds without a leader until an election.")
        .add("initial-election-tick-advance", BOOL, "true", "Hasten the first election.")
        .add(
            "quota-backend-bytes", SIGNED, "0", "Bytes in use at which puts are refused; 0: 2 GiB.")
        .add("max-txn-ops", UNSIGNED, "128", "Most operations of a transaction.")
        .add("max-request-bytes", UNSIGNED, "1572864", "Largest request of a client.")
        .add("max-concurrent-streams", UNSIGNED, "4294967295", "Most calls per connection.")
        .add("grpc-keepalive-min-time", DURATION, "5s", "Shortest time between pings.")
        .add("grpc-keepalive-interval", DURATION, "2h", "Time between the server's pings.")
        .add("grpc-keepalive-timeout", DURATION, "20s", "Longest wait for a ping's answer.")
        .addIgnored("snapshot-count", UNSIGNED, "10000", LOG_SIZE, "Entries between snapshots.")
        .addIgnored("max-snapshots", UNSIGNED, "5", LOG_SIZE, "Snapshot files kept.")
        .addIgnored("max-wals", UNSIGNED, "5", LOG_SIZE, "Log files kept.")
        .addIgnored("memory-mlock", BOOL, "false", BBOLT, "Keep the database in memory.")
        .addIgnored("backend-bbolt-freelist-type", TEXT, "", BBOLT, "Free list of bbolt.")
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
            "socket-reuse-address", BOOL, "false", REUSED, "Listen while old connections end.")
        .addIgnored("raft-read-timeout", DURATION, "5s", PINGS, "Read timeout between members.")
        .addIgnored("raft-write-timeout", DURATION, "5s", PINGS, "Write timeout between members.")
        .add("feature-gates", TEXT, "", "Features to switch: Name=true[,Name=false...].");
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
        .add(
            "initial-cluster",
            TEXT,
            "default=" + advertised,
            "All members at the start: name=URL,...")
        .add("initial-cluster-state", TEXT, "new", "'new', or 'existing' to join a cluster.")
        .add("initial-cluster-token", TEXT, "etcd-cluster", "Tells new clusters apart.")
        .add(
            "advertise-client-urls",
            URLS,
            "http://localhost:2379",
            "URLs by which clients reach this member.")
        .add("strict-reconfig-check", BOOL, "true", "Refuse changes that endanger a quorum.")
        .add("pre-vote", BOOL, "true", "Ask before an election whether it can succeed.")
        .add("auto-compaction-mode", TEXT, "periodic", "'periodic' or 'revision'.")
        .add("auto-compaction-retention", TEXT, "0", "Hours, duration or revisions; 0: off.");
    DiscoveryOptions.addTo(section);
    return section.addIgnored(
        "v2-deprecation", TEXT, "write-only", V2, "Phase of the removal of etcd's v2.");
  }

  private static OptionSection features() {
    return new OptionSection("Features")
        .add(
            "watch-progress-notify-interval",
            DURATION,
            "0s",
            "Time between progress notifications; 0: 10m.")
        .addIgnored(
            "snapshot-catchup-entries", UNSIGNED, "5000", LOG_SIZE, "Entries kept for followers.")
        .add("max-learners", SIGNED, "1", "Most learners of the cluster.")
        .add("corrupt-check-time", DURATION, "0s", "Time between comparisons of all data.")
        .add(
            "compact-hash-check-time",
            DURATION,
            "1m",
            "Time between comparisons of compacted data.")
        .addIgnored("compaction-batch-limit", SIGNED, "0", PACE, "Revisions deleted at once.")
        .addIgnored("compaction-sleep-interval", DURATION, "0s", PACE, "Pause between deletions.")
        .addIgnored(
            "downgrade-check-time", DURATION, "5s", DOWNGRADE, "Time between downgrade checks.")
        .add(
            "warning-apply-duration",
            DURATION,
            "100ms",
            "Duration from which the log warns of slow entries.")
        .addIgnored(
            "bootstrap-defrag-threshold-megabytes",
            UNSIGNED,
            "0",
            BBOLT,
            "Free space at which a start defragments.");
  }

  private static OptionSection unsafe() {
    return new OptionSection("Unsafe feature")
        .add("force-new-cluster", BOOL, "false", "Go on alone, without all other members.")
        .add("unsafe-no-fsync", BOOL, "false", "Sync nothing: a power cut loses data.");
  }
}
