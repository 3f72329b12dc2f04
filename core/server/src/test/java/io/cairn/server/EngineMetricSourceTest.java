// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.virtualtime.Scrape;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a storage engine count as those of its plugin. */
final class EngineMetricSourceTest {
  @Test
  void engineCannotDisplaceAMetricOfTheServerAndTheWarningNamesItsPlugin(@TempDir Path scratch)
      throws Exception {
    Backend backend = new Backend(() -> {});
    Path log = scratch.resolve("log");

    try (var _ =
        EmbeddedServer.start(
            with(backend), "--data-dir=" + scratch.resolve("member"), "--log-outputs=" + log)) {
      assertThat(backend.scrape())
          .contains("gauge etcd_server_has_leader", "counter mine_total")
          .doesNotContain("counter etcd_server_has_leader");
    }

    assertThat(backend.duringTheStart.join())
        .contains("counter mine_total")
        .doesNotContain("counter etcd_server_has_leader", "gauge etcd_server_has_leader");
    assertThat(backend.scrape()).doesNotContain("counter mine_total");
    assertThat(Files.readAllLines(log))
        .filteredOn(line -> line.contains("an invalid metric"))
        .singleElement()
        .asString()
        .contains("the plugin 'mine'", "'etcd_server_has_leader'");
  }

  @Test
  void engineThatBlocksStallsNeitherTheStartNorAScrape(@TempDir Path scratch) throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    Backend backend = new Backend(release::join);

    try (var _ = EmbeddedServer.start(with(backend), "--data-dir=" + scratch.resolve("member"))) {
      assertThat(backend.scrape())
          .contains("gauge etcd_server_has_leader")
          .doesNotContain("counter mine_total")
          .anyMatch(line -> line.contains("has not returned"));
    } finally {
      release.complete(null);
    }
  }

  private static Distribution with(Backend backend) {
    return () -> Set.of(backend, new RaftPlugin(), new GrpcNetworkPlugin(), new GrpcPlugin());
  }

  private static final class Backend implements StorageBackend {
    private final Runnable afterCollecting;
    private final CompletableFuture<MetricRegistry> registry = new CompletableFuture<>();
    private final CompletableFuture<List<String>> duringTheStart = new CompletableFuture<>();

    Backend(Runnable afterCollecting) {
      this.afterCollecting = afterCollecting;
    }

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "mine", PluginDescriptor.Kind.STORAGE, PluginDescriptor.SPI_VERSION, "for a test");
    }

    @Override
    public StorageBackend configure(PluginContext context) {
      registry.complete(context.get(MetricRegistry.class));
      return this;
    }

    /** The class of a proxy is in none of Cairn's packages. */
    @Override
    public StorageEngine open(StorageOptions options) {
      StorageEngine engine = new MemoryBackend().open(options);
      MetricSource metrics =
          sink -> {
            sink.counter("etcd_server_has_leader", "").add(7);
            sink.counter("mine_total", "").add(1);
            afterCollecting.run();
          };
      return (StorageEngine)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {StorageEngine.class, MetricSource.class},
              (_, method, arguments) -> {
                // The kernel reads the engine before it registers its metrics.
                if (method.getName().equals("view") && !duringTheStart.isDone()) {
                  duringTheStart.complete(scrape());
                }
                return method.invoke(
                    method.getName().equals("collect") ? metrics : engine, arguments);
              });
    }

    List<String> scrape() {
      List<String> all = new ArrayList<>();
      Scrape scrape = new Scrape();
      registry.join().collect(scrape, (_, failure) -> all.add(failure.toString()));
      scrape.samples().forEach(each -> all.add(each.type() + " " + each.name()));
      return all;
    }
  }
}
