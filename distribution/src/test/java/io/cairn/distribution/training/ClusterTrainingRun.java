// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import io.cairn.distribution.Server;
import io.cairn.distribution.config.Configuration;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.training.TrainingClient.Step;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Runs a cluster of three members in this process, which covers the code of leaders and followers:
 * replication, read rounds and forwarding.
 */
final class ClusterTrainingRun {
  private static final int MEMBERS = 3;
  private static final long SECONDS_MAX = 60;

  private final List<Server> servers = new ArrayList<>();
  private final TrainingTls tls;

  private ClusterTrainingRun(TrainingTls tls) {
    this.tls = tls;
  }

  /**
   * Runs the members.
   *
   * @param config what they have in common; their directories are made in its directory
   */
  static void run(ServerConfig config, Function<ServerConfig, Server> servers, ClientProcess client)
      throws Exception {
    client.run(Step.CERTIFICATES, List.of());
    ClusterTrainingRun cluster = new ClusterTrainingRun(new TrainingTls(client.folder()));
    try {
      client.run(Step.CLUSTER, cluster.start(cluster.members(config), servers));
    } finally {
      cluster.servers.forEach(Server::stop);
    }
  }

  private List<ServerConfig> members(ServerConfig config) throws IOException {
    Map<String, List<String>> initial = new TreeMap<>();
    Map<String, InetSocketAddress> addresses = new TreeMap<>();
    for (int i = 0; i < MEMBERS; i++) {
      InetSocketAddress address = freeAddress();
      addresses.put("m" + i, address);
      initial.put("m" + i, List.of("https://127.0.0.1:" + address.getPort()));
    }
    List<ServerConfig> members = new ArrayList<>();
    addresses.forEach((name, address) -> members.add(member(config, name, address, initial)));
    return members;
  }

  /** One that was free a moment ago: members have to know each other's before any is bound. */
  private static InetSocketAddress freeAddress() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket socket = new ServerSocket(0, 1, loopback)) {
      return new InetSocketAddress(loopback, socket.getLocalPort());
    }
  }

  private ServerConfig member(
      ServerConfig config,
      String name,
      InetSocketAddress peerAddress,
      Map<String, List<String>> initial) {
    String peer = "https://127.0.0.1:" + peerAddress.getPort();
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=" + config.dataDir().resolve("training").resolve(name),
                "--listen-client-urls=https://127.0.0.1:0",
                "--advertise-client-urls=https://127.0.0.1:0",
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster="
                    + initial.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue().getFirst())
                        .collect(Collectors.joining(","))));
    for (String side : List.of("--", "--peer-")) {
      flags.addAll(
          List.of(
              side + "cert-file=" + tls.certificate(),
              side + "key-file=" + tls.key(),
              side + "trusted-ca-file=" + tls.authority(),
              side + "client-cert-auth"));
    }
    return Configuration.read(flags, Map.of(), _ -> config.values().plugins()).resolve();
  }

  /** Members start side by side: none is ready before a second one is there. */
  private List<InetSocketAddress> start(
      List<ServerConfig> members, Function<ServerConfig, Server> assembly) throws Exception {
    try (ExecutorService starters = Executors.newFixedThreadPool(MEMBERS)) {
      List<Future<List<InetSocketAddress>>> starting = new ArrayList<>();
      for (ServerConfig member : members) {
        Server server = assembly.apply(member);
        servers.add(server);
        starting.add(starters.submit(() -> server.start(new CompletableFuture<>())));
      }
      List<InetSocketAddress> addresses = new ArrayList<>();
      for (Future<List<InetSocketAddress>> started : starting) {
        addresses.add(started.get(SECONDS_MAX, TimeUnit.SECONDS).getFirst());
      }
      return addresses;
    }
  }
}
