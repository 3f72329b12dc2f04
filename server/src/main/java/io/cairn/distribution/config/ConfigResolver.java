// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.ServerConfig.Cluster;
import io.cairn.distribution.config.ServerConfig.Discovery;
import io.cairn.distribution.config.ServerConfig.Limits;
import io.cairn.distribution.config.ServerConfig.Listen;
import io.cairn.distribution.config.ServerConfig.Log;
import io.cairn.distribution.config.ServerConfig.Origin;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.TransportOptions;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that option values are consistent, and converts them to typed values. Error messages match
 * etcd's.
 */
final class ConfigResolver {
  private static final int ELECTION_MILLIS_MAX = 50_000;

  /**
   * The highest request size limit that can be configured. One message may carry several requests,
   * and must fit into a Java array, which holds at most 2 GiB.
   */
  private static final int REQUEST_BYTES_MAX = 1 << 30;

  /** The minimum memory budget. The launcher's minimum heap size is half this value. */
  private static final long MEMORY_BYTES_MIN = 256L << 20;

  /** The maximum sampling rate, in samples per million. At this rate every request is traced. */
  private static final int SAMPLES_MAX = 1_000_000;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long REQUEST_WARNING_NANOS = 300_000_000;

  /**
   * The minimum interval between comparisons of the members' data. This limit guards against a
   * forgotten time unit. For example, 60 in a configuration file means 60 nanoseconds, and the
   * server would compare constantly.
   */
  private static final long COMPARISON_NANOS_MIN = 1_000_000_000L;

  private static final long PROGRESS_INTERVAL_NANOS = 600_000_000_000L;

  /**
   * The longest interval between watch progress notifications. The kernel stores the interval as
   * milliseconds in an {@code int}, which can hold about 24 days.
   */
  private static final long PROGRESS_INTERVAL_NANOS_MAX = Integer.MAX_VALUE * NANOS_PER_MILLI;

  private final Configuration values;
  private final FeatureGates gates;

  ConfigResolver(Configuration values) {
    this.values = values;
    this.gates = new FeatureGates(values);
  }

  /** Collects every error that {@link #resolve} would throw. */
  void check(ConfigErrors errors) {
    errors.check(this::log);
    errors.check(gates::check);
    errors.check(this::name);
    errors.check(this::clientUrls);
    errors.check(this::advertisedClientUrls);
    errors.check(this::peerAddresses);
    errors.check(this::advertisedPeerUrls);
    errors.check(this::checkTimes);
    errors.check(this::comparisons);
    errors.check(() -> joins(values.text("initial-cluster-state")));
    errors.check(() -> initialCluster("", List.of()));
    errors.check(() -> new DiscoveryOptions(values).resolve());
    errors.check(() -> new CompactionOptions(values).resolve());
    errors.check(this::memoryBytes);
    errors.check(this::indexBytes);
    errors.check(this::tracing);
    errors.check(() -> ArchiveSettings.of(values));
    errors.check(() -> new AuditLogOptions(values).resolve());
  }

  /**
   * Returns the typed configuration.
   *
   * @throws ConfigException naming the first error
   */
  ServerConfig resolve() {
    Log log = log();
    gates.check();
    String name = name();
    return new ServerConfig(
        name,
        values.dataDirectory(),
        values.path("wal-dir"),
        values.text("backend"),
        memoryBytes(),
        listen(),
        cluster(name),
        limits(),
        log,
        !values.isTrue("unsafe-no-fsync"),
        tracing(),
        new AuditLogOptions(values).resolve(),
        gates.all(),
        values);
  }

  private Optional<ServerConfig.Tracing> tracing() {
    if (!values.isTrue("enable-distributed-tracing")) {
      return Optional.empty();
    }
    String collector = values.text("distributed-tracing-address");
    if (!collector.matches("(\\[[0-9a-fA-F:.]+]|[^:/?#\\[\\]@\\s]+):[0-9]{1,5}")) {
      throw ConfigException.invalid(
          "--distributed-tracing-address must be \"host:port\", not \"" + collector + "\"");
    }
    long samples = values.number("distributed-tracing-sampling-rate");
    if (samples < 0 || samples > SAMPLES_MAX) {
      throw ConfigException.invalid(
          "--distributed-tracing-sampling-rate must be from 0 to 1000000, not %d"
              .formatted(samples));
    }
    return Optional.of(
        new ServerConfig.Tracing(
            collector,
            values.text("distributed-tracing-service-name"),
            values.text("distributed-tracing-instance-id"),
            (int) samples));
  }

  private String name() {
    String name = values.text("name");
    if (name.isEmpty()) {
      throw ConfigException.invalid(
          "--name must not be empty; other members identify this member by its name");
    }
    return name;
  }

  private Log log() {
    return new LogOptions(values).resolve();
  }

  private Listen listen() {
    List<String> urls = clientUrls();
    return new Listen(
        urls,
        values.addresses("listen-client-urls"),
        advertisedClientUrls(),
        peerAddresses(),
        transport());
  }

  private List<String> clientUrls() {
    List<String> urls = UrlList.parse("listen-client-urls", values.text("listen-client-urls"));
    boolean advertised = values.isGiven("advertise-client-urls");
    if (values.isGiven("listen-client-urls") && !advertised && !values.isFromFile()) {
      throw ConfigException.invalid(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }
    var _ = values.addresses("listen-client-urls");
    return urls;
  }

  private List<String> advertisedClientUrls() {
    List<String> urls =
        UrlList.parse("advertise-client-urls", values.text("advertise-client-urls"));
    for (String url : urls) {
      if (!UrlList.hasHost(url)) {
        throw ConfigException.invalid(
            ("--advertise-client-urls \"%s\" must be in the format \"host:port\","
                 + " \"unix:/path/to/socket\" or \"unixs:/path/to/socket\" (unexpected empty host"
                 + " (%s))")
                .formatted(String.join(",", urls), url));
      }
    }
    return urls;
  }

  private List<ListenAddress> peerAddresses() {
    return values.addresses("listen-peer-urls");
  }

  private List<String> advertisedPeerUrls() {
    String option = "initial-advertise-peer-urls";
    List<String> urls = UrlList.parse(option, values.text(option));
    for (String url : urls) {
      UrlList.refuseSocket(option, url);
      if (!UrlList.hasHost(url)) {
        throw ConfigException.invalid(
            "--%s \"%s\" must be \"host:port\" (unexpected empty host (%s))"
                .formatted(option, String.join(",", urls), url));
      }
    }
    return urls;
  }

  private TransportOptions transport() {
    long pingMillis = values.nanos("grpc-keepalive-interval") / NANOS_PER_MILLI;
    long ackTimeoutMillis = values.nanos("grpc-keepalive-timeout") / NANOS_PER_MILLI;
    return new TransportOptions(
            Math.min(REQUEST_BYTES_MAX, values.count("max-request-bytes")),
            values.number("max-concurrent-streams"),
            Math.max(0, values.nanos("grpc-keepalive-min-time") / NANOS_PER_MILLI),
            ackTimeoutMillis > 0
                ? Math.max(0, pingMillis)
                : 0, // Pings are disabled if either value is 0.
            ackTimeoutMillis)
        .withDurations(measuresExtensively());
  }

  private boolean measuresExtensively() {
    String extent = values.text("metrics");
    if (!List.of("basic", "extensive", "").contains(extent)) {
      values.warn("unknown --metrics value; using 'basic'", "metrics", extent);
    }
    return extent.equals("extensive");
  }

  private Cluster cluster(String name) {
    checkTimes();
    if (values.count("repair-limit") > Repairs.LIMIT_MAX) {
      throw ConfigException.invalid(
          "--repair-limit must be at most " + Repairs.LIMIT_MAX + ", or 0 for no limit");
    }
    return new Cluster(
        origin(name),
        values.count("heartbeat-interval"),
        values.count("election-timeout"),
        values.isTrue("pre-vote"),
        values.isTrue("strict-reconfig-check"),
        values.count("max-learners"),
        values.isTrue("force-new-cluster"),
        gates.isOpen("LeaseCheckpoint"),
        gates.isOpen("CompactHashCheck"),
        gates.isOpen("SetMemberLocalAddr"),
        values.isTrue("initial-election-tick-advance"),
        gates.isOpen("InitialCorruptCheck"),
        comparisons());
  }

  private KernelOptions.Comparisons comparisons() {
    long freedNanos = values.nanos("compact-hash-check-time");
    if (freedNanos <= 0) {
      throw ConfigException.invalid("--compact-hash-check-time must be >0 (set to 0s)");
    }
    long contentNanos = values.nanos("corrupt-check-time");
    return new KernelOptions.Comparisons(
        Math.max(COMPARISON_NANOS_MIN, freedNanos),
        contentNanos <= 0 ? 0 : Math.max(COMPARISON_NANOS_MIN, contentNanos));
  }

  private Origin origin(String name) {
    List<String> advertised = advertisedPeerUrls();
    Discovery discovery = new DiscoveryOptions(values).resolve();
    return new Origin(
        discovery instanceof Discovery.None ? initialCluster(name, advertised) : Map.of(),
        joins(values.text("initial-cluster-state")),
        values.text("initial-cluster-token"),
        advertised,
        discovery);
  }

  private boolean joins(String state) {
    return switch (state) {
      case "new" -> false;
      case "existing" -> true;
      default ->
          throw values.isFromFile()
              ? ConfigException.invalid(
                  "initial-cluster-state must be \"new\" or \"existing\", not \"" + state + "\"")
              : ConfigException.syntax(
                  "invalid value \""
                      + state
                      + "\" for flag -initial-cluster-state: must be \"new\" or \"existing\"");
    };
  }

  private void checkTimes() {
    long heartbeat = values.number("heartbeat-interval");
    long election = values.number("election-timeout");
    if (heartbeat == 0) {
      throw ConfigException.invalid("--heartbeat-interval must be >0 (set to 0ms)");
    }
    if (election == 0) {
      throw ConfigException.invalid("--election-timeout must be >0 (set to 0ms)");
    }
    if (heartbeat > election / 5) {
      throw ConfigException.invalid(
          "--election-timeout[%dms] must be at least 5 times --heartbeat-interval[%dms]"
              .formatted(election, heartbeat));
    }
    if (election > ELECTION_MILLIS_MAX) {
      throw ConfigException.invalid(
          "--election-timeout[%dms] must be at most 50000ms".formatted(election));
    }
  }

  /**
   * Returns the initial members and their peer URLs. This member's own entry matters only if the
   * member has no data directory yet.
   */
  private Map<String, List<String>> initialCluster(String name, List<String> advertised) {
    if (!values.isGiven("initial-cluster")) {
      return Map.of(name, advertised);
    }
    if (Files.isDirectory(values.dataDirectory().resolve(MemberDirectory.MEMBER))) {
      return values.orIgnored("the member has a data directory", this::listedMembers, Map.of());
    }
    return listedMembers();
  }

  private Map<String, List<String>> listedMembers() {
    Map<String, List<String>> members = new TreeMap<>();
    for (String part : values.words("initial-cluster")) {
      if (part.isEmpty()) {
        continue; // etcd parses the list as a URL query, so a trailing comma adds nothing.
      }
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw ConfigException.invalid(
            "--initial-cluster must be name=url[,name=url...], not \"" + part + "\"");
      }
      List<String> urls = UrlList.parse("initial-cluster", part.substring(equals + 1));
      urls.forEach(url -> UrlList.refuseSocket("initial-cluster", url));
      members.computeIfAbsent(part.substring(0, equals), _ -> new ArrayList<>()).addAll(urls);
    }
    members.values().forEach(urls -> urls.sort(null));
    return members;
  }

  private Limits limits() {
    long progress = values.nanos("watch-progress-notify-interval");
    long requests = values.nanos("warning-unary-request-duration");
    return new Limits(
        values.number("quota-backend-bytes"),
        indexBytes(),
        values.count("max-txn-ops"),
        progress <= 0
            ? PROGRESS_INTERVAL_NANOS
            : Math.clamp(progress, NANOS_PER_MILLI, PROGRESS_INTERVAL_NANOS_MAX),
        new CompactionOptions(values).resolve(),
        new KernelOptions.Warnings(
            values.nanos("warning-apply-duration"),
            requests == 0 ? REQUEST_WARNING_NANOS : requests));
  }

  private long memoryBytes() {
    return values.text("memory-budget").isEmpty()
        ? 0
        : atLeast(MEMORY_BYTES_MIN, size("memory-budget"));
  }

  private long indexBytes() {
    return values.text("index-memory-limit").isEmpty() ? 0 : size("index-memory-limit");
  }

  private long size(String option) {
    String text = values.text(option);
    // Less than a megabyte means that the unit was forgotten.
    return Units.bytes(text)
        .filter(bytes -> bytes == 0 || bytes >= 1 << 20)
        .orElseThrow(() ->
            ConfigException.invalid(
                "--"
                    + option
                    + " must be a size with a unit such as M or G, as in 512M or 2Gi, not \""
                    + text
                    + "\""));
  }

  private long atLeast(long least, long bytes) {
    if (bytes < least) {
      values.warn(
          "--memory-budget is below the minimum, so the member uses " + (least >> 20) + "M",
          "memory-budget",
          values.text("memory-budget"));
    }
    return Math.max(least, bytes);
  }
}
