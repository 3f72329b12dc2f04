// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.crowd;

import io.cairn.client.CairnClient;
import io.cairn.client.ClientBuilder;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.client.Watch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Cairn's client. Its timeout outlasts every fault, because the orders have their own. */
final class CairnLibrary implements Library {
  private final CairnClient client;

  CairnLibrary(String[] urls, String login, Path certificates) {
    ClientBuilder builder =
        CairnClient.builder()
            .endpoints(urls)
            .timeout(Duration.ofMinutes(5))
            .connectTimeout(Duration.ofMinutes(1));
    if (login.equals("certificate")) {
      builder =
          builder
              .caCertificates(certificates.resolve("ca.pem"))
              .clientCertificate(certificates.resolve("all.pem"), certificates.resolve("all.key"));
    } else if (login.equals("password")) {
      builder = builder.password("root", "secret");
    }
    client = builder.connect();
  }

  @Override
  public Future<?> get(String key) {
    return client.async().get(key);
  }

  @Override
  public Future<?> put(String key, String value) {
    return client.async().put(key, value);
  }

  @Override
  public Future<?> watch(String key, boolean isStrict, Consumer<Object> report) {
    Watch watch =
        client.watch(
            Keys.key(key), change -> report.accept(change.entry().orElseThrow().version()));
    report.accept("ready");
    return watch.ended();
  }

  @Override
  public Future<?> session(int ttlSeconds, Consumer<Object> report) {
    Lease lease = client.lease(Duration.ofSeconds(ttlSeconds));
    report.accept("ready");
    return lease
        .lost()
        .thenRun(() -> {
          throw new IllegalStateException("the session has expired");
        });
  }

  @Override
  public void lock(int ttlSeconds, String name, Consumer<Object> report) {
    report.accept("ready");
    client.lock(name, Duration.ofSeconds(ttlSeconds)).close();
  }

  @Override
  public void close() {
    client.close();
  }
}
