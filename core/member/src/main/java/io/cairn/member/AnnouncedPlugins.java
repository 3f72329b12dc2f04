// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.command.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a member tells the others about its plugins, as labels of its version.
 *
 * @param interceptors the names of the interceptors that it runs
 * @param required the names of the plugins that it requires of every member
 */
public record AnnouncedPlugins(List<String> interceptors, List<String> required) {
  /** Tells a member without plugins from one whose release announces none. */
  private static final String PRESENT = "plugins";

  private static final String INTERCEPTOR = "interceptor-";
  private static final String REQUIRED = "requires-";

  /** Sorts the names. */
  public AnnouncedPlugins {
    interceptors = interceptors.stream().sorted().toList();
    required = required.stream().sorted().toList();
  }

  static Optional<AnnouncedPlugins> parse(String version) {
    List<String> labels = Feature.labelsOf(version);
    return labels.contains(PRESENT)
        ? Optional.of(new AnnouncedPlugins(names(labels, INTERCEPTOR), names(labels, REQUIRED)))
        : Optional.empty();
  }

  List<String> labels() {
    List<String> labels = new ArrayList<>(List.of(PRESENT));
    interceptors.forEach(name -> labels.add(INTERCEPTOR + name));
    required.forEach(name -> labels.add(REQUIRED + name));
    return labels;
  }

  private static List<String> names(List<String> labels, String prefix) {
    return labels.stream()
        .filter(label -> label.startsWith(prefix))
        .map(label -> label.substring(prefix.length()))
        .toList();
  }
}
