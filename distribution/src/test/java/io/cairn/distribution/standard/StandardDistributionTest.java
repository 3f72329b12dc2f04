// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.standard;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.Component;
import io.cairn.distribution.Distribution;
import io.cairn.operations.StandardPlugin;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StandardDistributionTest {
  /** The tests of the server rely on this, because they find their plugins as services. */
  @Test
  void listsThePluginsThatItsJarsDeclareAsServices() {
    Distribution installed = Distribution.installed();

    assertThat(installed).isInstanceOf(StandardDistribution.class);
    assertThat(classNames(installed.plugins()))
        .isEqualTo(classNames(Plugins.find(getClass().getClassLoader())));
  }

  /** Other distributions use the catalogue to name the plugin that an unknown option needs. */
  @Test
  void catalogueKnowsEveryPluginAndOption() {
    Collection<Plugin> plugins = Distribution.installed().plugins();

    assertThat(StandardPlugin.ALL)
        .map(each -> each.kind() + " " + each.name())
        .hasSameElementsAs(
            plugins.stream()
                .map(Plugin::descriptor)
                .map(each -> each.kind() + " " + each.name())
                .toList());
    for (Plugin plugin : plugins) {
      assertThat(plugin.options())
          .allSatisfy(option ->
              assertThat(StandardPlugin.findOwner(option.name()))
                  .map(StandardPlugin::name)
                  .contains(plugin.descriptor().name()));
    }
  }

  /** New distributions take their modules from the catalogue. */
  @Test
  void catalogueKnowsEveryModule() {
    Class<?>[] listed = StandardDistribution.Parts.class.getAnnotation(Component.class).modules();

    assertThat(StandardPlugin.ALL)
        .map(StandardPlugin::module)
        .containsExactlyInAnyOrderElementsOf(Stream.of(listed).map(Class::getName).toList());
  }

  private static List<String> classNames(Collection<Plugin> plugins) {
    return plugins.stream().map(plugin -> plugin.getClass().getName()).sorted().toList();
  }
}
