// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import io.cairn.distribution.Server;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.training.TrainingClient.Step;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs servers under the requests that clients send most: first a cluster, then a single member,
 * which is stopped and started again with what it has stored. The build runs this once in the
 * packaged server and lets the JVM record classes and profiles, so that later starts begin with
 * them (JEP 514, JEP 515).
 */
public final class AotTrainingRun {
  private static final int RESTARTS = 2;

  private AotTrainingRun() {}

  /**
   * Runs the cluster and the single member.
   *
   * @param config the single member's; all data is stored in its directory
   * @param servers makes a server for a configuration, not started
   */
  public static void run(ServerConfig config, Function<ServerConfig, Server> servers)
      throws Exception {
    try (ClientProcess client = ClientProcess.start(config.dataDir().resolve("training"))) {
      ClusterTrainingRun.run(config, servers, client);
      serve(servers.apply(config), client, Step.WRITES);
      for (int i = 0; i < RESTARTS; i++) {
        serve(servers.apply(config), client, Step.READS);
      }
    }
  }

  private static void serve(Server server, ClientProcess client, Step step) throws Exception {
    try {
      client.run(step, server.start(new CompletableFuture<>()));
    } finally {
      server.stop();
    }
  }
}
