// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.member.InitialCluster;
import io.cairn.server.discovery.Discovery;
import io.cairn.server.discovery.DiscoveryOptions;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The options for a member's peers and for consensus. Error messages match etcd's. */
public final class ClusterOptions {
  private static final String PEER_URL = "http://localhost:2380";
  private static final int ELECTION_MILLIS_MAX = 50_000;

  static final OptionSection SECTION = new OptionSection("Cluster");

  private static final Flag<String> LISTEN =
      SECTION.urls("listen-peer-urls", PEER_URL, "URLs to listen on for peers.");
  private static final Flag<String> ADVERTISE =
      SECTION.urls(
          "initial-advertise-peer-urls", PEER_URL, "URLs by which peers reach this member.");
  private static final Flag<String> MEMBERS =
      SECTION.text(
          "initial-cluster",
          "default=" + PEER_URL,
          "Initial members, as name=URL,...; only this member if not set.");
  private static final Flag<String> STATE =
      SECTION.text("initial-cluster-state", "new", "'new', or 'existing' to join a cluster.");
  private static final Flag<String> TOKEN =
      SECTION.text(
          "initial-cluster-token", "etcd-cluster", "Token that distinguishes new clusters.");
  public static final Flag<Integer> HEARTBEAT_MILLIS =
      SECTION.count("heartbeat-interval", 100, "Milliseconds between heartbeats.");
  private static final Flag<Long> ELECTION =
      SECTION.unsigned("election-timeout", 1000, "Election timeout in milliseconds.");
  public static final Flag<Boolean> TICK_ADVANCE =
      SECTION.bool("initial-election-tick-advance", true, "Shorten the first election timeout.");
  public static final Flag<Boolean> PRE_VOTE =
      SECTION.bool("pre-vote", true, "Run a pre-vote before an election.");
  public static final Flag<Boolean> STRICT_RECONFIG =
      SECTION.compared(
          SECTION.bool(
              "strict-reconfig-check",
              true,
              "Refuse membership changes that would lose the quorum."));
  public static final Flag<Long> MAX_LEARNERS =
      SECTION.compared(
          SECTION.signed(
              "max-learners", 1, "Maximum number of learners; the same on all members."));
  public static final Flag<Boolean> LEARNER_SERVES_READS =
      SECTION.bool("learner-serves-reads", false, "Serve reads, watches and logins as a learner.");

  public static final Setting<List<ListenAddress>> PEER_ADDRESSES =
      SECTION.derive(values -> values.addresses(LISTEN.name()));
  public static final Setting<Integer> ELECTION_MILLIS =
      SECTION.derive(ClusterOptions::electionMillis);

  /** As in etcd, the timeout is five seconds plus two election timeouts. */
  public static final Setting<Integer> REQUEST_TIMEOUT_MILLIS =
      SECTION.derive(values -> 5_000 + 2 * electionMillis(values));

  // The parts of the origin are separate settings, so that one start reports the errors of all.
  public static final Setting<List<String>> PEER_URLS =
      SECTION.derive(ClusterOptions::advertisedPeerUrls);
  private static final Setting<Boolean> JOINS = SECTION.derive(ClusterOptions::joins);
  private static final Setting<Map<String, List<String>>> INITIAL =
      SECTION.derive(ClusterOptions::initialCluster);
  public static final Setting<Discovery> DISCOVERY = SECTION.derive(ClusterOptions::discovery);
  public static final Setting<InitialCluster> ORIGIN = SECTION.derive(ClusterOptions::origin);

  private ClusterOptions() {}

  private static InitialCluster origin(Settings values) {
    return new InitialCluster(
        MemberOptions.NAME.of(values),
        DISCOVERY.of(values) instanceof Discovery.None ? INITIAL.of(values) : Map.of(),
        JOINS.of(values),
        TOKEN.of(values),
        PEER_URLS.of(values));
  }

  private static Discovery discovery(Settings values) {
    // Treat --initial-cluster as unset if it is empty, which can happen with templates. Do the same
    // if the configuration file just repeats the default value from etcd's sample file.
    String initial = MEMBERS.of(values);
    boolean isStatic =
        MEMBERS.isGiven(values)
            && !initial.isEmpty()
            && !(values.isFromFile() && initial.equals("default=" + PEER_URL));
    return DiscoveryOptions.resolve(values, isStatic);
  }

  private static List<String> advertisedPeerUrls(Settings values) {

    List<String> urls = UrlList.parse(ADVERTISE, values);
    for (String url : urls) {
      UrlList.refuseSocket(ADVERTISE.name(), url);
      if (!UrlList.hasHost(url)) {
        throw ConfigException.invalid(
            "--%s \"%s\" must be \"host:port\" (unexpected empty host (%s))"
                .formatted(ADVERTISE.name(), String.join(",", urls), url));
      }
    }
    return urls;
  }

  private static boolean joins(Settings values) {
    String state = STATE.of(values);
    return switch (state) {
      case "new" -> false;
      case "existing" -> true;
      default -> {
        ConfigException error =
            ConfigException.syntax(
                "invalid value for flag -initial-cluster-state: must be \"new\" or \"existing\"");
        throw values.isFromFile() ? error.asInvalid() : error;
      }
    };
  }

  private static int electionMillis(Settings values) {
    long heartbeat = values.number(HEARTBEAT_MILLIS.name());
    long election = ELECTION.of(values);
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
    return (int) election;
  }

  private static Map<String, List<String>> initialCluster(Settings values) {
    if (!MEMBERS.isGiven(values)) {
      return Map.of(MemberOptions.NAME.of(values), PEER_URLS.of(values));
    }
    try {
      return listedMembers(values);
    } catch (ConfigException | IllegalArgumentException e) {
      tolerateWithDataDirectory(values, e);
      return Map.of();
    }
  }

  /**
   * Throws the error of an option that only a new cluster needs, unless the cluster may have
   * started before. A member that has lost its disk must be able to return.
   */
  static void tolerateAfterFirstStart(Settings values, RuntimeException error) {
    if (RepairOptions.AUTO_REJOIN.of(values) || STATE.of(values).equals("existing")) {
      values.warn(
          "ignoring invalid options unless the cluster turns out to need them",
          "error",
          String.valueOf(error.getMessage()));
    } else {
      tolerateWithDataDirectory(values, error);
    }
  }

  /**
   * Throws the error of an {@code --initial-} option, unless the member has a data directory. etcd
   * starts then too.
   */
  private static void tolerateWithDataDirectory(Settings values, RuntimeException error) {
    if (!Files.isDirectory(values.dataDirectory().resolve(MemberDirectory.MEMBER))) {
      throw error;
    }
    values.warn(
        "ignoring invalid options because the member has a data directory",
        "error",
        String.valueOf(error.getMessage()));
  }

  private static Map<String, List<String>> listedMembers(Settings values) {
    Map<String, List<String>> members = new TreeMap<>();
    for (String part : values.words(MEMBERS.name())) {
      if (part.isEmpty()) {
        continue; // etcd parses the list as a URL query, so a trailing comma adds nothing.
      }
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw ConfigException.invalid(
            "--initial-cluster must be name=url[,name=url...], not \"" + part + "\"");
      }
      List<String> urls = UrlList.parse(MEMBERS.name(), part.substring(equals + 1));
      urls.forEach(url -> UrlList.refuseSocket(MEMBERS.name(), url));
      members.computeIfAbsent(part.substring(0, equals), _ -> new ArrayList<>()).addAll(urls);
    }
    members.values().forEach(urls -> urls.sort(null));
    return members;
  }
}
