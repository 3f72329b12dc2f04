// SPDX-License-Identifier: Apache-2.0
package com.example.console;

import static io.cairn.spi.store.Bytes.utf8;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;

/** A store with example data, for trying out the console. */
public final class ExampleStore implements AutoCloseable {
  private static final long DAY_SECONDS = 86_400;

  private final EmbeddedServer server;

  private ExampleStore(EmbeddedServer server) {
    this.server = server;
  }

  /** Runs until the user presses Enter. */
  public static void main(String[] arguments) throws StartException, IOException {
    try (ExampleStore store = open(Path.of("example.data"))) {
      IO.println("Open " + store.console() + " in a browser. Press Enter to stop the store.");
      var _ = System.in.read();
    }
  }

  /** Starts an in-memory store on a free local port. */
  public static ExampleStore open(Path folder) throws StartException {
    var server =
        EmbeddedServer.start("--data-dir=" + folder, "--backend=memory", "--log-level=warn");
    ExampleStore store = new ExampleStore(server);
    store.fill();
    return store;
  }

  /** The address of the console. */
  public URI console() {
    return server.clientUrl().resolve("/console/");
  }

  private void fill() {
    put("services/billing", "{\"replicas\":2,\"image\":\"billing:1.4\",\"ports\":[8080]}");
    put("services/web", "{\"replicas\":2,\"image\":\"web:2.0\",\"ports\":[80,443]}");
    put("services/web", "{\"replicas\":3,\"image\":\"web:2.1\",\"ports\":[80,443]}");
    put(
        "config/gateway.yaml",
        """
        # Requests go to the first route that fits.
        routes:
          - path: /pay
            service: billing
          - path: /
            service: web
        """);
    put(
        "config/log.xml",
        "<log level=\"info\"><file name=\"web.log\"><keep>7 days</keep></file></log>");

    // The key below registers a service instance. It expires unless its lease is renewed.
    var leases = server.store().lease();
    long lease = leases.grant(Caller.LOCAL, 0, DAY_SECONDS).toCompletableFuture().join().id();
    put(new PutRequest(utf8("instances/web-1"), utf8("10.0.0.7:443"), lease, false, false, false));
  }

  private void put(String key, String value) {
    put(PutRequest.of(utf8(key), utf8(value)));
  }

  private void put(PutRequest request) {
    server.store().kv().put(Caller.LOCAL, request).toCompletableFuture().join();
  }

  @Override
  public void close() {
    server.close();
  }
}
