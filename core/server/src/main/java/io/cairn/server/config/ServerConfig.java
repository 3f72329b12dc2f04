// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.environment.RotatingFile;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.server.audit.AuditOptions;
import io.cairn.server.option.Setting;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.DropIns;
import io.cairn.server.process.LogOptions;
import io.cairn.server.process.MemoryOptions;
import io.cairn.server.tracing.TracingOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.TransportOptions;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The server's validated configuration: the value of every {@link Setting}.
 *
 * <p>The records are views for programs that assemble a server themselves. They never gain a
 * component; the server itself calls {@link #get}.
 */
public final class ServerConfig {
  /** The log output that selects systemd's journal. */
  public static final String JOURNAL = LogOptions.JOURNAL;

  private final Configuration values;
  private final IdentityHashMap<Setting<?>, Object> resolved;

  ServerConfig(Configuration values, IdentityHashMap<Setting<?>, Object> resolved) {
    this.values = values;
    this.resolved = resolved;
  }

  /** Returns the value of a setting, which was computed when the options were checked. */
  @SuppressWarnings("unchecked") // Each value comes from its own setting.
  public <T> T get(Setting<T> setting) {
    return (T) Objects.requireNonNull(resolved.get(setting), "OptionTable lacks the section");
  }

  /** The plugins, and the values of all options by name. */
  public Configuration values() {
    return values;
  }

  public String name() {
    return get(MemberOptions.NAME);
  }

  public Path dataDir() {
    return values.dataDirectory();
  }

  public Optional<Path> walDir() {
    return get(MemberOptions.WAL_DIR);
  }

  public String backend() {
    return values.text(Choice.BACKEND.option());
  }

  /** The total memory budget; 0 to derive it from the heap size. */
  public long memoryBytes() {
    return get(MemoryOptions.BUDGET);
  }

  public boolean syncs() {
    return !get(MemberOptions.NO_FSYNC);
  }

  public Optional<Path> pluginsDir() {
    return values.isDeclared(DropIns.OPTION) ? values.path(DropIns.OPTION) : Optional.empty();
  }

  public boolean acceptsTls() {
    return values.acceptsTls();
  }

  public Listen listen() {
    return ConfigViews.listen(this);
  }

  public Cluster cluster() {
    return ConfigViews.cluster(this);
  }

  public Limits limits() {
    return ConfigViews.limits(this);
  }

  public Log log() {
    LogOptions log = get(LogOptions.LOG);
    return new Log(log.level(), log.json(), log.outputs(), log.rotation());
  }

  public Optional<Tracing> tracing() {
    return get(TracingOptions.TRACING)
        .map(each ->
            new Tracing(
                each.collector(), each.service(), each.instance(), each.samplesPerMillion()));
  }

  public Optional<AuditOptions> audit() {
    return get(AuditOptions.AUDIT);
  }

  public List<Feature> features() {
    return get(FeatureGates.ALL).stream()
        .map(gate -> new Feature(gate.name(), gate.stage(), gate.isOn()))
        .toList();
  }

  /** Where the server listens. */
  public record Listen(
      List<String> clientUrls,
      List<ListenAddress> clientAddresses,
      List<String> advertisedClientUrls,
      List<ListenAddress> peerAddresses,
      TransportOptions transport) {}

  /** The cluster settings of the member. */
  public record Cluster(
      Origin origin,
      int heartbeatMillis,
      int electionMillis,
      boolean preVote,
      boolean strictReconfiguration,
      int learnersMax,
      boolean forceNew,
      boolean leaseCheckpoints,
      boolean corruptionAlarms,
      boolean dialsFromAdvertisedAddress,
      boolean initialElectionTickAdvance,
      boolean comparesAtStart,
      KernelOptions.Comparisons comparisons) {
    /** Another name of {@link #initialElectionTickAdvance}. */
    public boolean hastensFirstElection() {
      return initialElectionTickAdvance;
    }
  }

  /**
   * The bootstrap settings, which determine the cluster ID and member ID. These settings are
   * ignored once the member has a data directory.
   */
  public record Origin(
      Map<String, List<String>> initial,
      boolean joins,
      String token,
      List<String> advertisedPeerUrls,
      Discovery discovery) {
    /**
     * Creates an {@code Origin} that takes the initial members from the configuration and does not
     * use discovery.
     */
    public Origin(
        Map<String, List<String>> initial,
        boolean joins,
        String token,
        List<String> advertisedPeerUrls) {
      this(initial, joins, token, advertisedPeerUrls, new Discovery.None());
    }
  }

  /** Where the initial members of a new cluster are found. */
  public sealed interface Discovery {
    /** The configuration lists the initial members. */
    record None() implements Discovery {}

    /** The initial members are looked up in a domain's SRV records. */
    record Dns(String domain, String suffix) implements Discovery {}

    /**
     * Another cluster serves as a registry, in which each member registers itself under a token.
     */
    record Registry(
        String token,
        List<String> endpoints,
        long dialNanos,
        long requestNanos,
        long pingNanos,
        long silenceNanos,
        RegistrySecurity security,
        Optional<RegistryUser> user)
        implements Discovery {}
  }

  /** How the connection to a discovery registry is secured. */
  public record RegistrySecurity(boolean always, TlsProvider.ClientFiles files) {}

  /** The credentials with which this member logs in to a discovery registry. */
  public record RegistryUser(String name, String password) {}

  /** The limits of the store. */
  public record Limits(
      long quotaBytes,
      long indexBytes,
      int txnOperationsMax,
      long progressIntervalNanos,
      KernelOptions.Retention compaction,
      KernelOptions.Warnings warnings) {}

  /** A feature gate. */
  public record Feature(String name, String stage, boolean isOn) {}

  /** The tracing settings. */
  public record Tracing(String collector, String service, String instance, int samplesPerMillion) {}

  /** Where and what the server logs. */
  public record Log(
      EventLog.Level level,
      boolean json,
      List<String> outputs,
      Optional<RotatingFile.Policy> rotation) {
    /** Whether an output is a file, rather than a standard stream or systemd's journal. */
    public static boolean isFile(String output) {
      return LogOptions.isFile(output);
    }
  }
}
