// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.spi.plugin.PluginDescriptor.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One of Cairn's own plugins, which this distribution may lack.
 *
 * @param artifact its Maven artifact in the group {@code io.cairn}
 * @param module the class of its Dagger module
 * @param options the names of its options
 * @param protecting those of its options that protect data
 */
public record StandardPlugin(
    String name,
    Kind kind,
    String artifact,
    String module,
    List<String> options,
    List<String> protecting) {
  /** Follows the name of a protecting option in the catalogue. */
  public static final String PROTECTING = "!";

  /** A test of the default distribution generates this resource, with one line for each plugin. */
  private static final String CATALOGUE = "standard-plugins.txt";

  /** The plugins of the default distribution, sorted by name. */
  public static final List<StandardPlugin> ALL = read();

  /** Returns the plugin that declares an option. */
  public static Optional<StandardPlugin> findOwner(String option) {
    return ALL.stream().filter(each -> each.options.contains(option)).findFirst();
  }

  public static Optional<StandardPlugin> find(String name) {
    return ALL.stream().filter(each -> each.name.equals(name)).findFirst();
  }

  public static List<String> names() {
    return ALL.stream().map(StandardPlugin::name).toList();
  }

  /** The name of its Dagger module, without the package. */
  public String moduleName() {
    return module.substring(module.lastIndexOf('.') + 1);
  }

  private static List<StandardPlugin> read() {
    try (InputStream in =
        Objects.requireNonNull(StandardPlugin.class.getResourceAsStream(CATALOGUE))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(StandardPlugin::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static StandardPlugin parse(String line) {
    List<String> words = List.of(line.split(" ", -1));
    List<String> options = words.subList(4, words.size());
    return new StandardPlugin(
        words.get(0),
        Kind.valueOf(words.get(1)),
        words.get(2),
        words.get(3),
        options.stream().map(StandardPlugin::withoutMark).toList(),
        options.stream()
            .filter(option -> option.endsWith(PROTECTING))
            .map(StandardPlugin::withoutMark)
            .toList());
  }

  private static String withoutMark(String option) {
    return option.replace(PROTECTING, "");
  }
}
