// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.audit.AuditOptions;
import io.cairn.environment.RotatingFile;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.TransportOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The server's validated configuration.
 *
 * @param name the member's name
 * @param dataDir the data directory
 * @param walDir the log's directory, if it is not in the data directory
 * @param backend the storage backend's name
 * @param memoryBytes the total memory budget; 0 to derive it from the heap size
 * @param listen where the server listens
 * @param cluster the cluster settings
 * @param limits the limits of the store
 * @param log where and what the server logs
 * @param syncs whether files are synced at all; only tests switch that off
 * @param tracing the tracing settings, if enabled
 * @param audit the audit log settings, if enabled
 * @param features etcd's feature gates
 * @param values the plugins, and the values of all options
 */
public record ServerConfig(
    String name,
    Path dataDir,
    Optional<Path> walDir,
    String backend,
    long memoryBytes,
    Listen listen,
    Cluster cluster,
    Limits limits,
    Log log,
    boolean syncs,
    Optional<Tracing> tracing,
    Optional<AuditOptions> audit,
    List<Feature> features,
    Configuration values) {
  /** The log output name that selects systemd's journal. */
  public static final String JOURNAL = "systemd/journal";

  /**
   * Where the server listens.
   *
   * @param clientUrls the URLs for clients
   * @param clientAddresses their distinct addresses
   * @param advertisedClientUrls the URLs advertised to clients
   * @param peerAddresses where the server listens for other members
   * @param transport the connection limits
   */
  public record Listen(
      List<String> clientUrls,
      List<ListenAddress> clientAddresses,
      List<String> advertisedClientUrls,
      List<ListenAddress> peerAddresses,
      TransportOptions transport) {}

  /**
   * The cluster settings of the member.
   *
   * @param origin the bootstrap settings, used until the member has a data directory
   * @param heartbeatMillis the length of a tick
   * @param electionMillis how long a follower waits for a leader
   * @param preVote whether a candidate holds a pre-vote before it raises the term
   * @param strictReconfiguration whether changes that endanger the quorum are refused
   * @param learnersMax how many learners there may be
   * @param forceNew whether the member removes all others and continues alone
   * @param leaseCheckpoints whether the leader periodically records the remaining TTL of leases
   *     with a long TTL
   * @param corruptionAlarms whether an alarm blocks writes when members have different data
   * @param dialsFromAdvertisedAddress whether connections to other members use the advertised peer
   *     address as their source address
   * @param initialElectionTickAdvance whether a member shortens its first election timeout after a
   *     start
   * @param comparesAtStart whether a member compares its data with its peers' data before it serves
   * @param comparisons how often the leader compares the members' data
   */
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
      KernelOptions.Comparisons comparisons) {}

  /**
   * The bootstrap settings, which determine the cluster ID and member ID. These settings are
   * ignored once the member has a data directory.
   *
   * @param initial maps each initial member's name to its peer URLs, in sorted order
   * @param joins whether the cluster is already running and knows this member
   * @param token the cluster token; the ids of a new cluster are derived from this token and the
   *     addresses
   * @param advertisedPeerUrls where other members reach this one
   * @param discovery where the initial members are found if the configuration does not name them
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

    /**
     * The initial members are looked up in a domain's SRV records.
     *
     * @param suffix the suffix of etcd's service names, with its hyphen; may be empty
     */
    record Dns(String domain, String suffix) implements Discovery {}

    /**
     * Another cluster serves as a registry, in which each member registers itself under a token.
     *
     * @param dialNanos the connect timeout
     * @param requestNanos the request timeout
     * @param pingNanos the keep-alive interval
     * @param silenceNanos the keep-alive timeout
     * @param security how the connection is secured
     * @param user the credentials, if the other cluster has users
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

  /**
   * How the connection to a discovery registry is secured.
   *
   * @param always whether endpoints without a scheme use TLS
   * @param files the client certificate and the trusted CAs
   */
  public record RegistrySecurity(boolean always, TlsProvider.ClientFiles files) {}

  /** The credentials with which this member logs in to a discovery registry. */
  public record RegistryUser(String name, String password) {}

  /**
   * The limits of the store.
   *
   * @param quotaBytes the engine's size at which puts are refused; 0 for the default, negative for
   *     none
   * @param indexBytes the size of the key index at which puts are refused; 0 for the default
   * @param txnOperationsMax the maximum number of operations in a transaction
   * @param progressIntervalNanos the interval of progress notifications for watchers that request
   *     them
   * @param compaction the automatic compaction policy
   * @param warnings the durations above which slow work is logged
   */
  public record Limits(
      long quotaBytes,
      long indexBytes,
      int txnOperationsMax,
      long progressIntervalNanos,
      KernelOptions.Retention compaction,
      KernelOptions.Warnings warnings) {}

  /**
   * A feature gate.
   *
   * @param stage {@code ALPHA} or {@code BETA}
   */
  public record Feature(String name, String stage, boolean isOn) {}

  /**
   * The tracing settings.
   *
   * @param collector host and port of a collector that accepts OTLP over gRPC in plain text
   * @param service the service name in traces
   * @param instance the instance id of this member; may be empty
   * @param samplesPerMillion the sampling rate. It applies only if the client has not decided
   *     whether to trace the request
   */
  public record Tracing(String collector, String service, String instance, int samplesPerMillion) {}

  /**
   * Where and what the server logs.
   *
   * @param level the lowest level written
   * @param json whether lines are JSON
   * @param outputs {@code stderr}, {@code stdout} or paths of files; none to discard everything
   * @param rotation the rotation settings for the single file output, if rotation is enabled
   */
  public record Log(
      EventLog.Level level,
      boolean json,
      List<String> outputs,
      Optional<RotatingFile.Policy> rotation) {
    /** Whether an output is a file, rather than a standard stream or systemd's journal. */
    public static boolean isFile(String output) {
      return !List.of("stderr", "stdout", JOURNAL).contains(output);
    }
  }
}
