// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import io.cairn.client.CairnClient;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.wrong.Fault;
import io.cairn.endtoend.wrong.FaultyProxy;
import io.cairn.environment.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts the servers and tools of one test, and stops them. An empty store is a copy of any other
 * at revision 1, so the tests need no restore.
 */
final class Migrations {
  private final Path directory;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  Migrations(Path directory) {
    this.directory = directory;
  }

  ServerProcess etcdProcess(String... options) throws Exception {
    List<String> all =
        join(
            List.of("--heartbeat-interval=20", "--election-timeout=100", "--bcrypt-cost=4"),
            options);
    return keep(
        ServerProcess.start(ServerProcess.Kind.ETCD, newPath(), all.toArray(String[]::new)));
  }

  Store etcd(String... options) throws Exception {
    return connect(etcdProcess(options));
  }

  Store connect(ServerProcess server) {
    return new Store(
        server.port(),
        keep(CairnClient.builder()
                .endpoints("http://127.0.0.1:" + server.port())
                .timeout(Tool.TIMEOUT)
                .connect())
            .store());
  }

  Store cairn() throws Exception {
    return cairn("http", FreePorts.next());
  }

  Store cairn(String scheme, int port, String... options) throws Exception {
    String url = scheme + "://127.0.0.1:" + port;
    List<String> all =
        join(
            List.of(
                "--backend=memory",
                "--data-dir=" + newPath(),
                "--log-level=error",
                "--bcrypt-cost=4",
                "--initial-cluster-token=" + port,
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:0"),
            options);
    return new Store(port, keep(EmbeddedServer.start(all.toArray(String[]::new))).store());
  }

  /** Returns the same store, at a URL that has {@code fault}. */
  Store behind(Store store, Fault fault) throws IOException {
    return new Store(keep(FaultyProxy.start(store.port(), fault)).port(), store.service());
  }

  Tool run(String... arguments) {
    return keep(new Tool(List.of(arguments)));
  }

  Tool follow(Store from, Store to, String... options) {
    return keep(new Tool(join(List.of("follow", "--from", from.url(), "--to", to.url()), options)));
  }

  Tool switchOver(Store from, Store to) {
    return follow(from, to, "--switch", "--no-wait");
  }

  /** Switches in a process of its own, which can receive signals. */
  ServerProcess switchProcess(Store from, Store to) throws IOException {
    ServerProcess process =
        keep(
            ServerProcess.prepare(
                List.of(
                    Cairnutl.PROGRAM, "follow", "--from", from.url(), "--to", to.url(), "--switch"),
                0,
                newPath()));
    process.launch();
    return process;
  }

  <T extends AutoCloseable> T keep(T resource) {
    started.push(resource);
    return resource;
  }

  void close() throws Exception {
    for (AutoCloseable resource : started) {
      resource.close();
    }
  }

  private Path newPath() {
    return directory.resolve("part-" + started.size());
  }

  private static List<String> join(List<String> first, String... more) {
    return Stream.concat(first.stream(), Stream.of(more)).toList();
  }
}
