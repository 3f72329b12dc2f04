// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExtensionsTest {
  private record Top() implements Extension {}

  private record Middle() implements Extension {}

  private record Bottom() implements Extension {}

  private record Named(String name, Extension part, Runnable lookUps) implements ExtensionPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(name, Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "");
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      return create();
    }

    Optional<Extension> create() {
      lookUps.run();
      return Optional.of(part);
    }
  }

  private final List<Installed> plugins = new ArrayList<>();
  private final Extensions extensions =
      new Extensions(plugins, each -> ((Named) each.plugin()).create());

  @ParameterizedTest
  @CsvSource({"a,b,c", "a,c,b", "b,a,c", "b,c,a", "c,a,b", "c,b,a"})
  void chainIsCreatedFromItsEndWhateverTheNames(String top, String middle, String bottom) {
    add(top, new Top(), () -> require(Middle.class));
    add(middle, new Middle(), () -> require(Bottom.class));
    add(bottom, new Bottom(), () -> {});

    assertThat(extensions.all(Extension.class))
        .containsExactly(new Bottom(), new Middle(), new Top());
  }

  @Test
  void cycleIsReportedWithItsMembers() {
    add("hen", new Top(), () -> require(Bottom.class));
    add("egg", new Bottom(), () -> require(Top.class));

    assertThatThrownBy(() -> extensions.all(Extension.class))
        .hasMessageContainingAll("[egg, hen]", "cycle", "no Top", "no Bottom");
  }

  @Test
  void optionalLookUpThatCameTooEarlyFails() {
    add("egg", new Bottom(), () -> require(Top.class));
    add("hen", new Top(), () -> assertThat(extensions.all(Bottom.class)).isEmpty());

    assertThatThrownBy(() -> extensions.all(Extension.class))
        .hasMessageContainingAll("'hen'", "'egg'", "Bottom");
  }

  @Test
  void lookUpThatFoundOnlySomeFails() {
    add("a", new Bottom(), () -> extensions.all(Middle.class));
    add("b", new Bottom(), () -> {});
    add("c", new Top(), () -> assertThat(extensions.all(Bottom.class)).hasSize(1));

    assertThatThrownBy(() -> extensions.all(Extension.class))
        .hasMessageContainingAll("'c'", "'a'", "Bottom");
  }

  private void require(Class<?> type) {
    if (extensions.all(type).isEmpty()) {
      throw new PluginException("no " + type.getSimpleName());
    }
  }

  private void add(String name, Extension part, Runnable lookUps) {
    plugins.add(Installed.builtIn(new Named(name, part, lookUps)));
    plugins.sort(Comparator.comparing(Installed::name));
  }
}
