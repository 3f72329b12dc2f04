// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.distribution.config.Option.Kind.BOOL;
import static io.cairn.distribution.config.Option.Kind.DURATION;
import static io.cairn.distribution.config.Option.Kind.SIGNED;
import static io.cairn.distribution.config.Option.Kind.TEXT;
import static io.cairn.distribution.config.Option.Kind.UNSIGNED;
import static io.cairn.distribution.config.Option.Kind.URLS;
import static io.cairn.distribution.config.OptionSection.WORKS;

import io.cairn.distribution.config.Option.Support;
import java.util.List;

/** The options for the member, its cluster and its storage. */
final class StoreOptions {
  private static final Support BBOLT =
      new Support.NoEffect("they tune bbolt, which Cairn does not use; look at --backend");

  private static final Support LOG_SIZE =
      new Support.NoEffect("the log is cut by its size, and what is cut off is removed at once");

  private static final Support PACE =
      new Support.NoEffect("compaction goes at the pace of the writes beside it");

  private static final Support PINGS =
      new Support.NoEffect("members ping each other and find broken connections by that");

  private static final Support REUSED =
      new Support.NoEffect("ports of connections that have just ended are used again in any case");

  private static final Support DOWNGRADE =
      new Support.NoEffect("there is no older version of the data's format to go back to");

  private static final Support V2 = new Support.NoEffect("Cairn has no v2 store");

  private static final Support PORTS =
      new Support.NoEffect(
          "of two members at one port, each would get requests that are meant for the other");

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
        .add("name", TEXT, "default", WORKS, "Name of this member.")
        .add("data-dir", TEXT, "", WORKS, "Data directory; <name>.etcd if empty.")
        .add("wal-dir", TEXT, "", WORKS, "Directory of the log, such as one on another disk.")
        .add("backend", TEXT, "rocksdb", WORKS, "Storage: rocksdb, lmdb, sqlite or memory.")
        .add("plugins-dir", TEXT, "", WORKS, "Directory with jars of further storage backends.")
        .add(
            "memory-budget",
            TEXT,
            "",
            WORKS,
            "Memory of the process, such as 2G; if empty 384M, and spare memory for reads.")
        .add(
            "index-memory-limit",
            TEXT,
            "",
            WORKS,
            "Size of the key index at which puts are refused, such as 1G; if empty, by system"
                + " memory.")
        .add("config-file", TEXT, "", WORKS, "Configuration file, in place of all other options.")
        .add("version", BOOL, "false", WORKS, "Print the version and exit.")
        .add(
            "listen-peer-urls",
            URLS,
            "http://localhost:2380",
            WORKS,
            "URLs to listen on for other members.")
        .add(
            "listen-client-urls",
            URLS,
            "http://localhost:2379",
            WORKS,
            "URLs to listen on for clients.")
        .add("listen-client-http-urls", URLS, "", WORKS, "URLs to listen on for HTTP clients only.")
        .add("heartbeat-interval", UNSIGNED, "100", WORKS, "Milliseconds between heartbeats.")
        .add(
            "election-timeout",
            UNSIGNED,
            "1000",
            WORKS,
            "Milliseconds without a leader until an election.")
        .add("initial-election-tick-advance", BOOL, "true", WORKS, "Hasten the first election.")
        .add(
            "quota-backend-bytes",
            SIGNED,
            "0",
            WORKS,
            "Bytes in use at which puts are refused; 0: 2 GiB.")
        .add("max-txn-ops", UNSIGNED, "128", WORKS, "Most operations of a transaction.")
        .add("max-request-bytes", UNSIGNED, "1572864", WORKS, "Largest request of a client.")
        .add("max-concurrent-streams", UNSIGNED, "4294967295", WORKS, "Most calls per connection.")
        .add("grpc-keepalive-min-time", DURATION, "5s", WORKS, "Shortest time between pings.")
        .add("grpc-keepalive-interval", DURATION, "2h", WORKS, "Time between the server's pings.")
        .add("grpc-keepalive-timeout", DURATION, "20s", WORKS, "Longest wait for a ping's answer.")
        .add("snapshot-count", UNSIGNED, "10000", LOG_SIZE, "Entries between snapshots.")
        .add("max-snapshots", UNSIGNED, "5", LOG_SIZE, "Snapshot files kept.")
        .add("max-wals", UNSIGNED, "5", LOG_SIZE, "Log files kept.")
        .add("memory-mlock", BOOL, "false", BBOLT, "Keep the database in memory.")
        .add("backend-bbolt-freelist-type", TEXT, "", BBOLT, "Free list of bbolt.")
        .add("backend-batch-interval", DURATION, "0s", BBOLT, "Time between bbolt's commits.")
        .add("backend-batch-limit", SIGNED, "0", BBOLT, "Operations between bbolt's commits.")
        .add(
            "socket-reuse-port",
            BOOL,
            "false",
            PORTS,
            "Share listening ports with other processes.")
        .add("socket-reuse-address", BOOL, "false", REUSED, "Listen while old connections end.")
        .add("enable-grpc-gateway", BOOL, "true", WORKS, "JSON gateway.")
        .add("raft-read-timeout", DURATION, "5s", PINGS, "Read timeout between members.")
        .add("raft-write-timeout", DURATION, "5s", PINGS, "Write timeout between members.")
        .add("feature-gates", TEXT, "", WORKS, "Features to switch: Name=true[,Name=false...].");
  }

  private static OptionSection clustering() {
    String advertised = "http://localhost:2380";
    OptionSection section = new OptionSection("Clustering");
    section
        .add(
            "initial-advertise-peer-urls",
            URLS,
            advertised,
            WORKS,
            "URLs by which other members reach this one.")
        .add(
            "initial-cluster",
            TEXT,
            "default=" + advertised,
            WORKS,
            "All members at the start: name=URL,...")
        .add("initial-cluster-state", TEXT, "new", WORKS, "'new', or 'existing' to join a cluster.")
        .add("initial-cluster-token", TEXT, "etcd-cluster", WORKS, "Tells new clusters apart.")
        .add(
            "advertise-client-urls",
            URLS,
            "http://localhost:2379",
            WORKS,
            "URLs by which clients reach this member.")
        .add("strict-reconfig-check", BOOL, "true", WORKS, "Refuse changes that endanger a quorum.")
        .add("pre-vote", BOOL, "true", WORKS, "Ask before an election whether it can succeed.")
        .add("auto-compaction-mode", TEXT, "periodic", WORKS, "'periodic' or 'revision'.")
        .add(
            "auto-compaction-retention", TEXT, "0", WORKS, "Hours, duration or revisions; 0: off.");
    DiscoveryOptions.addTo(section);
    return section.add(
        "v2-deprecation", TEXT, "write-only", V2, "Phase of the removal of etcd's v2.");
  }

  private static OptionSection features() {
    return new OptionSection("Features")
        .add(
            "watch-progress-notify-interval",
            DURATION,
            "0s",
            WORKS,
            "Time between progress notifications; 0: 10m.")
        .add("snapshot-catchup-entries", UNSIGNED, "5000", LOG_SIZE, "Entries kept for followers.")
        .add("max-learners", SIGNED, "1", WORKS, "Most learners of the cluster.")
        .add("corrupt-check-time", DURATION, "0s", WORKS, "Time between comparisons of all data.")
        .add(
            "compact-hash-check-time",
            DURATION,
            "1m",
            WORKS,
            "Time between comparisons of compacted data.")
        .add("compaction-batch-limit", SIGNED, "0", PACE, "Revisions deleted at once.")
        .add("compaction-sleep-interval", DURATION, "0s", PACE, "Pause between deletions.")
        .add("downgrade-check-time", DURATION, "5s", DOWNGRADE, "Time between downgrade checks.")
        .add(
            "warning-apply-duration",
            DURATION,
            "100ms",
            WORKS,
            "Duration from which the log warns of slow entries.")
        .add(
            "bootstrap-defrag-threshold-megabytes",
            UNSIGNED,
            "0",
            BBOLT,
            "Free space at which a start defragments.");
  }

  private static OptionSection unsafe() {
    return new OptionSection("Unsafe feature")
        .add("force-new-cluster", BOOL, "false", WORKS, "Go on alone, without all other members.")
        .add("unsafe-no-fsync", BOOL, "false", WORKS, "Sync nothing: a power cut loses data.");
  }
}
