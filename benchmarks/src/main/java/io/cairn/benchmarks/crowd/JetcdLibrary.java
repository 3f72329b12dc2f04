// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.crowd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * jetcd with its defaults. It reopens a stream after an error, and completes one that it gives up.
 */
final class JetcdLibrary implements Library {
  private final Client client;

  JetcdLibrary(String[] urls, String login, Path certificates) throws SSLException {
    ClientBuilder builder = Client.builder().endpoints(urls);
    if (login.equals("certificate")) {
      builder
          .authority("members")
          .sslContext(tls ->
              tls.trustManager(certificates.resolve("ca.pem").toFile())
                  .keyManager(
                      certificates.resolve("all.pem").toFile(),
                      certificates.resolve("all.key").toFile()));
    } else if (login.equals("password")) {
      builder.user(bytes("root")).password(bytes("secret"));
    }
    client = builder.build();
  }

  @Override
  public Future<?> get(String key) {
    return client.getKVClient().get(bytes(key));
  }

  @Override
  public Future<?> put(String key, String value) {
    return client.getKVClient().put(bytes(key), bytes(value));
  }

  @Override
  public Future<?> watch(String key, boolean isStrict, Consumer<Object> report) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    client
        .getWatchClient()
        .watch(
            bytes(key),
            WatchOption.builder()
                .withCreateNotify(true)
                .withRequireLeader(isStrict)
                .withProgressNotify(isStrict)
                .build(),
            Watch.listener(
                response -> {
                  report.accept("ready");
                  response
                      .getEvents()
                      .forEach(event -> report.accept(event.getKeyValue().getVersion()));
                },
                () ->
                    ended.completeExceptionally(new IllegalStateException("the watch is closed"))));
    return ended;
  }

  @Override
  public Future<?> session(int ttlSeconds, Consumer<Object> report) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    client
        .getLeaseClient()
        .keepAlive(
            grant(ttlSeconds),
            Observers.<LeaseKeepAliveResponse>builder()
                .onNext(_ -> report.accept("ready"))
                .onError(error -> {
                  if (String.valueOf(error.getMessage()).contains("lease not found")) {
                    ended.completeExceptionally(error);
                  }
                })
                .onCompleted(() ->
                    ended.completeExceptionally(
                        new IllegalStateException("the session has expired")))
                .build());
    return ended;
  }

  @Override
  public void lock(int ttlSeconds, String name, Consumer<Object> report) {
    report.accept("ready");
    client.getLockClient().lock(bytes(name), grant(ttlSeconds)).join();
  }

  @Override
  public void close() {
    client.close();
  }

  private long grant(int ttlSeconds) {
    return client.getLeaseClient().grant(ttlSeconds).join().getID();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
