// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.standard;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.Component;
import io.cairn.distribution.Distribution;
import io.cairn.operations.StandardPlugin;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StandardDistributionTest {
  private static final Path CATALOGUE =
      Path.of("../core/operations/src/main/resources/io/cairn/operations/standard-plugins.txt");

  /** The tests of the server rely on this, because they find their plugins as services. */
  @Test
  void listsThePluginsThatItsJarsDeclareAsServices() {
    Distribution installed = Distribution.installed();

    assertThat(installed).isInstanceOf(StandardDistribution.class);
    assertThat(classNames(installed.plugins()))
        .isEqualTo(classNames(Plugins.find(getClass().getClassLoader())));
  }

  /** New distributions take their modules from it, and others name the plugin that they lack. */
  @Test
  void catalogueIsCurrent() throws Exception {
    Set<String> lines = new TreeSet<>();
    for (Class<?> module :
        StandardDistribution.Parts.class.getAnnotation(Component.class).modules()) {
      lines.add(catalogueLine(module) + "\n");
    }
    String catalogue = String.join("", lines);
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(CATALOGUE, catalogue);
    }

    assertThat(CATALOGUE)
        .as(
            "to regenerate it: ./build test distribution StandardDistributionTest"
                + " -Ddocs.update=true")
        .hasContent(catalogue);
  }

  private static String catalogueLine(Class<?> module) throws Exception {
    Method binding =
        Stream.of(module.getMethods())
            .filter(method -> method.getReturnType() == Plugin.class)
            .findFirst()
            .orElseThrow();
    Plugin plugin =
        binding.getParameterCount() == 0
            ? (Plugin) binding.invoke(null)
            : Distribution.installed().plugins().stream()
                .filter(binding.getParameterTypes()[0]::isInstance)
                .findFirst()
                .orElseThrow();
    // The classes are two levels below the module's directory, in a checkout and in a repository.
    Path classes = Path.of(module.getProtectionDomain().getCodeSource().getLocation().toURI());
    String directory = classes.getName(classes.getNameCount() - 3).toString();
    return Stream.concat(
            Stream.of(
                plugin.descriptor().name(),
                plugin.descriptor().kind().name(),
                directory.replaceFirst("^(cairn-)?", "cairn-"),
                module.getName()),
            plugin.options().stream()
                .sorted(Comparator.comparing(Option::name))
                .map(option ->
                    option.name()
                        + (option.protection().isPresent() ? StandardPlugin.PROTECTING : "")))
        .collect(Collectors.joining(" "));
  }

  private static List<String> classNames(Collection<Plugin> plugins) {
    return plugins.stream().map(plugin -> plugin.getClass().getName()).sorted().toList();
  }
}
