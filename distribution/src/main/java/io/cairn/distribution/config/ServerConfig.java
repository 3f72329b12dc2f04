// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.authrbac.login.LoginOptions;
import io.cairn.distribution.audit.AuditOptions;
import io.cairn.environment.RotatingFile;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.tls.TlsOptions;
import io.cairn.tls.TlsOptions.Credentials;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The server's configuration after all checks.
 *
 * @param name the member's name
 * @param dataDir the data directory
 * @param walDir where the log lies, if not in the data directory
 * @param backend the storage backend's name
 * @param pluginsDir where storage plugins lie, if not in the usual place
 * @param memoryBytes what the server may use in all, 0 for a share that suits the heap it runs with
 * @param listen where it listens
 * @param cluster how it finds itself in a cluster
 * @param limits what it allows
 * @param log where and what it logs
 * @param http what is served over HTTP
 * @param syncs whether files are synced at all; only tests switch that off
 * @param login how users log in
 * @param tracing where traces of requests are sent, if they are to be made
 * @param audit what is recorded of calls, and where, if anything is
 * @param features etcd's feature gates
 */
public record ServerConfig(
    String name,
    Path dataDir,
    Optional<Path> walDir,
    String backend,
    Optional<Path> pluginsDir,
    long memoryBytes,
    Listen listen,
    Cluster cluster,
    Limits limits,
    Log log,
    Http http,
    boolean syncs,
    LoginOptions login,
    Optional<Tracing> tracing,
    Optional<AuditOptions> audit,
    List<Feature> features) {
  /** The output that stands for the journal of systemd. */
  public static final String JOURNAL = "systemd/journal";

  /** A configuration that serves HTTP and logs users in as etcd does without options. */
  public ServerConfig(
      String name,
      Path dataDir,
      Optional<Path> walDir,
      String backend,
      Optional<Path> pluginsDir,
      long memoryBytes,
      Listen listen,
      Cluster cluster,
      Limits limits,
      Log log,
      boolean syncs) {
    this(
        name,
        dataDir,
        walDir,
        backend,
        pluginsDir,
        memoryBytes,
        listen,
        cluster,
        limits,
        log,
        Http.DEFAULT,
        syncs,
        LoginOptions.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Whether any address accepts TLS. */
  public boolean acceptsTls() {
    return Stream.of(
            listen.clientAddresses(),
            listen.peerAddresses(),
            http.addresses(),
            http.healthAddresses())
        .flatMap(List::stream)
        .anyMatch(address -> address.security().offersTls());
  }

  /**
   * Where the server listens.
   *
   * @param clientUrls the URLs for clients
   * @param clientAddresses their addresses, each once
   * @param advertisedClientUrls what it tells clients
   * @param peerAddresses where it listens for other members
   * @param transport the limits of connections
   * @param tls how connections are secured where a URL is {@code https}
   */
  public record Listen(
      List<String> clientUrls,
      List<ListenAddress> clientAddresses,
      List<String> advertisedClientUrls,
      List<ListenAddress> peerAddresses,
      TransportOptions transport,
      TlsOptions tls) {}

  /**
   * What is served over HTTP.
   *
   * @param origins the origins whose pages may read answers, or {@code *}
   * @param hosts the host names under which clients may ask, or {@code *}
   * @param gateway whether the JSON gateway is served
   * @param console whether the console is served
   * @param addresses addresses for HTTP clients only
   * @param healthAddresses addresses for health checks only
   */
  public record Http(
      Set<String> origins,
      Set<String> hosts,
      boolean gateway,
      boolean console,
      List<ListenAddress> addresses,
      List<ListenAddress> healthAddresses) {
    /** All of it for every client, on the addresses of gRPC. */
    static final Http DEFAULT =
        new Http(Set.of("*"), Set.of("*"), true, true, List.of(), List.of());
  }

  /**
   * How the member finds itself in a cluster and behaves in it.
   *
   * @param origin what counts until the member has a directory
   * @param heartbeatMillis the length of a tick
   * @param electionMillis how long a follower waits for a leader
   * @param preVote whether a candidate asks before it raises the term
   * @param strictReconfiguration whether changes that endanger the quorum are refused
   * @param learnersMax how many learners there may be
   * @param forceNew whether the member leaves all others behind and goes on alone
   * @param leaseCheckpoints whether the leader notes now and then what long leases have left
   * @param corruptionAlarms whether an alarm ends writes when members have different data
   * @param dialsFromAdvertisedAddress whether connections to other members come from the address
   *     that the advertised peer URLs name
   * @param hastensFirstElection whether a member that has come up waits for a leader only as long
   *     as one would need to be heard
   * @param comparesAtStart whether a member compares its data with others' before it serves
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
      boolean hastensFirstElection,
      boolean comparesAtStart,
      KernelOptions.Comparisons comparisons) {}

  /**
   * How the member gets its ids. Ignored once it has a data directory.
   *
   * @param initial the initial members: name to peer URLs, sorted
   * @param joins whether the cluster runs already and knows this member
   * @param token a text from which, with the addresses, the ids of a new cluster are derived
   * @param advertisedPeerUrls where other members reach this one
   * @param discovery where the initial members are found if the configuration does not name them
   */
  public record Origin(
      Map<String, List<String>> initial,
      boolean joins,
      String token,
      List<String> advertisedPeerUrls,
      Discovery discovery) {
    /** With initial members that the configuration names. */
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
    /** In the configuration. */
    record None() implements Discovery {}

    /**
     * In the SRV records of a domain.
     *
     * @param suffix what follows the names of etcd's services, with its hyphen; empty for nothing
     */
    record Dns(String domain, String suffix) implements Discovery {}

    /**
     * In another cluster, where each member registers itself under a token.
     *
     * @param dialNanos how long a connection may take
     * @param requestNanos how long a request may take
     * @param pingNanos how often the connection is tried while nothing is sent
     * @param silenceNanos how long the answer to that may take
     * @param security how the connection is secured
     * @param user the user, if the other cluster has any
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
   * How the connection to a registry is secured.
   *
   * @param always whether endpoints without a scheme use TLS
   * @param trustsAll whether any certificate is accepted
   * @param certificate the certificate that this member shows, with its key
   * @param authorities a bundle of the authorities whose certificates are accepted
   */
  public record RegistrySecurity(
      boolean always,
      boolean trustsAll,
      Optional<Credentials.Files> certificate,
      Optional<Path> authorities) {}

  /** Who this member is to a registry. */
  public record RegistryUser(String name, String password) {}

  /**
   * What the server allows.
   *
   * @param quotaBytes the engine's size at which puts are refused; 0 for the default, negative for
   *     none
   * @param indexBytes the size of the key index at which puts are refused; 0 for the default
   * @param txnOperationsMax the most operations of a transaction
   * @param progressIntervalNanos how often watchers that ask for it hear that nothing happened
   * @param compaction when history is forgotten by itself
   * @param warnings from which duration on slow work is logged
   */
  public record Limits(
      long quotaBytes,
      long indexBytes,
      int txnOperationsMax,
      long progressIntervalNanos,
      Compaction compaction,
      KernelOptions.Warnings warnings) {}

  /** When history is forgotten by itself. */
  public sealed interface Compaction {
    /** Never. */
    record Off() implements Compaction {}

    /** What is older than that. */
    record Periodic(long retentionNanos) implements Compaction {}

    /** All but that many revisions. */
    record Revisions(long retained) implements Compaction {}
  }

  /**
   * A feature gate.
   *
   * @param stage {@code ALPHA} or {@code BETA}
   */
  public record Feature(String name, String stage, boolean isOn) {}

  /**
   * Traces of requests.
   *
   * @param collector host and port of a collector that takes OTLP over gRPC in plain text
   * @param service what the server is called in them
   * @param instance what tells this member from others; may be empty
   * @param samplesPerMillion how many of a million requests are traced whose clients do not say
   */
  public record Tracing(String collector, String service, String instance, int samplesPerMillion) {}

  /**
   * Where and what the server logs.
   *
   * @param level the least level written
   * @param json whether lines are JSON
   * @param outputs {@code stderr}, {@code stdout} or paths of files; none to discard everything
   * @param rotation when the one file among the outputs is put aside, if ever
   */
  public record Log(
      EventLog.Level level,
      boolean json,
      List<String> outputs,
      Optional<RotatingFile.Policy> rotation) {
    /** Whether an output is a file, and no stream of the process. */
    public static boolean isFile(String output) {
      return !List.of("stderr", "stdout", JOURNAL).contains(output);
    }
  }
}
