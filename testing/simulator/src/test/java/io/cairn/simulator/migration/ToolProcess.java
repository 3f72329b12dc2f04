// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.cli.follow.Access;
import io.cairn.cli.follow.Follower;
import io.cairn.operations.ToolException;
import io.cairn.virtualtime.VirtualLog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** One process of {@code cairnutl follow}, and its terminal. */
final class ToolProcess {
  final SimulatedHost host;

  private final World world;
  private final String name;
  private final StringBuilder terminal = new StringBuilder();
  private final Runnable interrupt;
  private boolean isKilled;
  private boolean hasExited;

  ToolProcess(World world, Cluster from, Cluster to, boolean switches) {
    this.world = world;
    name = (switches ? "switch " : "follow ") + world.transcript.size();
    host = new SimulatedHost(world);
    var settings =
        new Follower.Settings(
            true, Duration.ofSeconds(20), switches, Duration.ofSeconds(30), true, Set.of());
    var lines =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            if (toString(UTF_8).endsWith("\n")) {
              print(toString(UTF_8).strip());
              reset();
            }
          }
        };
    interrupt =
        host.start(() -> {
          try {
            Follower.run(
                host,
                new Way(from),
                new Way(to),
                settings,
                new VirtualLog(event -> print(event.text())),
                new PrintStream(lines, true, UTF_8));
          } catch (ToolException | InterruptedException e) {
            print("Error: " + e);
          } finally {
            hasExited = true;
          }
        });
  }

  boolean hasSaid(String words) {
    return terminal.indexOf(words) >= 0;
  }

  /** The tool warns of an unconfirmed alarm, unless it is killed while it awaits the response. */
  boolean mayHaveLeftAlarm() {
    return hasSaid("alarm may still arrive")
        || hasSaid("MAY STILL REFUSE")
        || (isKilled && hasSaid("Blocking writes") && !hasSaid("drained"));
  }

  boolean hasExited() {
    return hasExited;
  }

  void interrupt() {
    world.note(name + " gets a signal");
    interrupt.run();
  }

  /** The threads unwind, but nothing that they send or print leaves the process. */
  void kill() {
    isKilled = true;
    interrupt();
  }

  private void print(String line) {
    if (!isKilled) {
      terminal.append(line).append('\n');
      world.note(name + ": " + line);
    }
  }

  private final class Way implements Access {
    private final Cluster cluster;
    private final List<String> urls;

    Way(Cluster cluster) {
      this.cluster = cluster;
      urls = cluster.urls();
    }

    @Override
    public List<String> urls() {
      return urls;
    }

    @Override
    public Access.Client connect(
        List<String> urls, Duration connectTimeout, Duration requestTimeout) {
      List<Server> servers =
          cluster.servers.stream()
              .filter(server ->
                  urls.contains(server.url())
                      || urls.contains(this.urls.get(cluster.servers.indexOf(server))))
              .toList();
      return new Access.Client(
          new SimulatedClient(world, cluster, servers, requestTimeout, () -> isKilled).store(),
          () -> {});
    }

    @Override
    public boolean refusesConnections(String url) {
      return !cluster.isStalled() && !cluster.servers.get(urls().indexOf(url)).runs();
    }

    @Override
    public String get(String url, String path) {
      return "";
    }

    @Override
    public String etcdctl(String command) {
      return "etcdctl " + command;
    }
  }
}
