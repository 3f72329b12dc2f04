// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.FreePorts;
import io.cairn.server.ServerCommand;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.training.TrainingClient.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts members and sends them the most common requests while the JVM records classes and method
 * profiles (JEP 514, JEP 515). It runs a cluster of three, then a single member, and then restarts
 * that member. Steps for which the distribution has no plugin are left out.
 */
@SuppressWarnings({"SystemOut", "CatchAndPrintStackTrace"}) // The build shows the output.
public final class Training {
  private static final int MEMBERS = 3;

  private final Set<Plugin> plugins = Distribution.installed().plugins();
  private final List<String> options = new ArrayList<>();
  private final boolean durable;

  private Training(List<String> given) {
    List<String> defaults = Distribution.installed().defaults().reversed();
    Optional<PluginDescriptor> backend =
        plugins.stream()
            .filter(plugin -> plugin.descriptor().kind() == Kind.STORAGE)
            .min(
                Comparator.comparingInt(
                        (Plugin plugin) -> -defaults.indexOf(plugin.descriptor().name()))
                    .thenComparing(plugin -> !plugin.isPreferred())
                    .thenComparing(plugin -> plugin.descriptor().name()))
            .map(Plugin::descriptor);
    backend.ifPresent(chosen -> options.add("--backend=" + chosen.name()));
    options.addAll(given);
    durable = backend.filter(chosen -> chosen.offers(StorageBackend.DURABLE)).isPresent();
  }

  /**
   * Performs the training run in the working directory, and then exits.
   *
   * @param arguments further options for every member
   */
  public static void main(String[] arguments) {
    Training training = new Training(List.of(arguments));
    if (!training.has(Kind.CONSENSUS, "raft") && !training.canStart()) {
      System.exit(0);
    }
    // Start as the command does, so that the JVM's training data also covers its process setup.
    Distribution installed = Distribution.installed();
    ServerCommand.run(
        training.options,
        Plugins.of(installed.plugins()).withDefaults(installed.defaults())::withDropIns,
        (_, _) -> {
          System.exit(training.exitCode());
          throw new AssertionError("System.exit has returned");
        });
  }

  private int exitCode() {
    try (ClientProcess client = ClientProcess.start()) {
      run(client);
      return 0;
    } catch (Exception e) {
      e.printStackTrace();
      return 1;
    }
  }

  private void run(ClientProcess client) throws Exception {
    if (has(Kind.CONSENSUS, "raft")) {
      runCluster(client);
    }
    if (durable) {
      runSingle(client, List.of(Step.WRITES));
      runSingle(client, List.of(Step.READS));
    } else {
      runSingle(client, List.of(Step.WRITES, Step.READS));
    }
  }

  /**
   * Tests whether a member can start. A consensus engine other than Raft may need an external
   * service that is unavailable during the build.
   */
  private boolean canStart() {
    try {
      start(List.of("--data-dir=probe")).close();
      return true;
    } catch (StartException | ConfigException e) {
      System.out.println(
          "training: the start-up cache covers only the start, because no member can run here ("
              + e.getMessage()
              + "); set trainingArguments to record requests too");
      return false;
    }
  }

  private void runSingle(ClientProcess client, List<Step> steps) throws Exception {
    try (EmbeddedServer member = start(List.of("--data-dir=single"))) {
      for (Step step : steps) {
        client.run(step, List.of(member));
      }
      if (has(Kind.EXTENSION, "http")) {
        client.run(Step.HTTP, List.of(member));
      }
    }
  }

  /**
   * Runs a cluster to exercise replication, read index requests and forwarding. If the distribution
   * has the TLS plugin, the cluster uses mutual TLS, as most real clusters do.
   */
  private void runCluster(ClientProcess client) throws Exception {
    boolean tls = has(Kind.TLS, "tls");
    if (tls) {
      client.run(Step.CERTIFICATES, List.of());
    }
    List<String> peers = peerUrls(tls ? "https" : "http");
    // Start the members concurrently, because no member becomes ready until a quorum is running.
    // The process exits at the first failure.
    CompletionService<EmbeddedServer> starts =
        new ExecutorCompletionService<>(task -> Thread.ofPlatform().start(task));
    for (int i = 0; i < MEMBERS; i++) {
      List<String> member = new ArrayList<>(clusterOptions(i, peers));
      member.addAll(tls ? TrainingTls.options() : List.of());
      var _ = starts.submit(() -> start(member));
    }
    List<EmbeddedServer> members = new ArrayList<>();
    while (members.size() < MEMBERS) {
      members.add(starts.take().get());
    }
    client.run(Step.CLUSTER, members);
    members.forEach(EmbeddedServer::close);
  }

  private static List<String> clusterOptions(int index, List<String> peers) {
    return List.of(
        "--name=m" + index,
        "--data-dir=m" + index,
        "--listen-peer-urls=" + peers.get(index),
        "--initial-advertise-peer-urls=" + peers.get(index),
        IntStream.range(0, MEMBERS)
            .mapToObj(i -> "m" + i + "=" + peers.get(i))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
  }

  /**
   * Returns peer URLs with ports that are currently free. The ports are chosen in advance, because
   * each member needs the URLs of all members in order to start.
   */
  private static List<String> peerUrls(String scheme) {
    return Stream.generate(() -> scheme + "://" + Connections.HOST + ":" + FreePorts.next())
        .limit(MEMBERS)
        .toList();
  }

  private boolean has(Kind kind, String name) {
    return plugins.stream()
        .map(Plugin::descriptor)
        .anyMatch(plugin -> plugin.kind() == kind && plugin.name().equals(name));
  }

  private EmbeddedServer start(List<String> own) throws StartException {
    return EmbeddedServer.start(
        Stream.concat(options.stream(), own.stream()).toArray(String[]::new));
  }
}
