// SPDX-License-Identifier: Apache-2.0
package org.example.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A plugin of release R3 has an option whose name Cairn took later. */
final class LaterOptionTest {
  @TempDir Path folder;
  private final List<String> seen = new ArrayList<>();

  /** Cairn would refuse the value for each of its options. */
  @ParameterizedTest
  @ValueSource(strings = {"parallelism", "rate-limit", "archive-interval", "initial-users-file"})
  void onlyThePluginGetsTheValue(String option) throws Exception {
    start(Distribution.installed().with(new Export("export", option)), option).close();

    assertThat(seen).containsExactly("checked many", "created with many");
    assertThat(folder.resolve("log")).content().containsPattern("warn.*'export'.*--" + option);
  }

  @Test
  void twoPluginsCannotShareTheName() {
    Distribution both =
        Distribution.installed()
            .with(new Export("first", "parallelism"))
            .with(new Export("second", "parallelism"));

    assertThatThrownBy(() -> start(both, "parallelism").close())
        .hasMessageContainingAll("'first'", "'second'", "--parallelism");
  }

  private EmbeddedServer start(Distribution plugins, String option) throws Exception {
    return EmbeddedServer.start(
        plugins,
        "--data-dir=" + folder.resolve("data"),
        "--backend=memory",
        "--log-outputs=" + folder.resolve("log"),
        "--" + option + "=many");
  }

  private final class Export implements ExtensionPlugin {
    private final String name;
    private final String option;

    Export(String name, String option) {
      this.name = name;
      this.option = option;
    }

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          name, PluginDescriptor.Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "exports");
    }

    @Override
    public List<Option> options() {
      return List.of(Option.text(option, "How many."));
    }

    @Override
    public void check(Settings settings) {
      seen.add("checked " + settings.text(option));
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      seen.add("created with " + context.settings().text(option));
      return Optional.empty();
    }
  }
}
