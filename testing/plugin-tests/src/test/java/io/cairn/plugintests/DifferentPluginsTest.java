// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.StartException;
import io.cairn.environment.FreePorts;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members of one cluster whose plugins differ. */
@Tag("soak")
final class DifferentPluginsTest {
  @TempDir Path directory;
  private final List<String> peers =
      Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(2).toList();

  @Test
  void memberWaitsWhileAnotherRequiresWhatItLacksAndThenReportsTheDifference() throws Exception {
    CompletableFuture<PluginServer> starting =
        start(0, "--rate-limit=1000", "--required-plugins=rate-limit");
    CompletableFuture<PluginServer> second = start(1, "--rate-limit=1000");
    try (PluginServer first = starting.join()) {
      try (PluginServer equal = second.join()) {
        assertThat(equal.http("GET", "/metrics", "")).contains("cairn_plugin_differences 0");
      }

      second = start(1);

      awaitLog(1, "requires the plugins [rate-limit]");
      assertThat(first.http("PUT", "/kv/a", "")).as("the waiting member votes").isEqualTo("204");
      assertThat(second).isNotDone();
    }
    try (PluginServer first = start(0, "--rate-limit=1000").join();
        PluginServer bare = second.join()) {
      for (PluginServer each : List.of(first, bare)) {
        assertThat(each.http("GET", "/metrics", "")).contains("cairn_plugin_differences 1");
        assertThat(each.http("GET", "/console/api/member", "")).contains("[rate-limit]");
        assertThat(each.http("GET", "/readyz", "")).startsWith("200");
      }
    }
  }

  @Test
  void membersReportAnOptionThatDiffersWithoutItsValue() throws Exception {
    var starting = start(0, List.of(new Compared()), "--plugin-key=quartz", "--plugin-pause=1m");
    var second = start(1, List.of(new Compared()), "--plugin-key=basalt", "--plugin-pause=60s");
    try (PluginServer first = starting.join()) {
      try (PluginServer other = second.join()) {
        awaitLog(0, "its --plugin-key has another value");
        awaitLog(1, "its --plugin-key has another value");
        assertThat(other.http("GET", "/console/api/member", ""))
            .contains("--plugin-key")
            .doesNotContain("--plugin-pause", "quartz", "basalt");
        assertThat(first.http("GET", "/metrics", ""))
            .contains("cairn_plugin_differences 1", "cairn_distribution{distribution=\"cairn\"} 1");
      }
      try (PluginServer equal =
          start(1, List.of(new Compared()), "--plugin-key=quartz", "--plugin-pause=60s").join()) {
        assertThat(equal.http("GET", "/metrics", "")).contains("cairn_plugin_differences 0");
      }
    }
  }

  @Test
  void membersCompareTheirLimitsByValue() throws Exception {
    var starting = start(0, "--quota-backend-bytes=8Gi", "--max-txn-ops=200", "--max-learners=1");
    var second = start(1, "--quota-backend-bytes=8589934592", "--max-request-bytes=1.5MiB");
    try (PluginServer first = starting.join();
        PluginServer other = second.join()) {
      awaitLog(1, "differs from this one: its --max-txn-ops has another value.");
      assertThat(other.http("GET", "/metrics", "")).contains("cairn_plugin_differences 1");
      assertThat(first.http("GET", "/readyz", "")).startsWith("200");
    }
  }

  private static final class Compared implements ExtensionPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "compared", PluginDescriptor.Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "has options");
    }

    @Override
    public List<Option> options() {
      return List.of(
          Option.text("plugin-key", "A key.").sameOnAllMembers().asSecret(),
          Option.of("plugin-pause", Option.Type.DURATION, "1s", "A pause.").sameOnAllMembers());
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      return Optional.empty();
    }
  }

  private void awaitLog(int member, String text) throws IOException, InterruptedException {
    Path home = directory.resolve("m" + member);
    try (var changes = home.getFileSystem().newWatchService()) {
      var key = home.register(changes, ENTRY_MODIFY);
      while (!Files.readString(home.resolve("log")).contains(text)) {
        changes.take().pollEvents();
        key.reset();
      }
    }
  }

  private CompletableFuture<PluginServer> start(int member, String... more) {
    return start(member, List.of(), more);
  }

  private CompletableFuture<PluginServer> start(int member, List<Plugin> plugins, String... more) {
    List<String> options = new ArrayList<>(List.of(more));
    Collections.addAll(
        options,
        "--name=m" + member,
        "--listen-peer-urls=" + peers.get(member),
        "--initial-advertise-peer-urls=" + peers.get(member),
        "--initial-cluster=m0=%s,m1=%s".formatted(peers.toArray()));
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new PluginServer(
                Files.createDirectories(directory.resolve("m" + member)),
                plugins,
                options.toArray(String[]::new));
          } catch (IOException | StartException e) {
            throw new CompletionException(e);
          }
        },
        Thread.ofPlatform()::start);
  }
}
