// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.kernel.command.VersionLabels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a member tells the others about its plugins, as labels of its version.
 *
 * @param interceptors the names of the interceptors that it runs
 * @param required the names of the plugins that it requires of every member
 * @param versions the versions of its parts, by a description such as {@code plugin policy}; empty
 *     if its release announces neither versions nor options
 * @param options digests of the options that must agree, unless they have their defaults
 */
public record AnnouncedPlugins(
    List<String> interceptors,
    List<String> required,
    Map<String, String> versions,
    Map<String, String> options) {
  /** Tells a member without plugins from one whose release announces none. */
  private static final String PRESENT = "plugins";

  private static final String INTERCEPTOR = "interceptor-";
  private static final String REQUIRED = "requires-";
  private static final String VERSION = "version-";
  private static final String OPTION = "option-";

  /** Sorts the names. */
  public AnnouncedPlugins {
    interceptors = interceptors.stream().sorted().toList();
    required = required.stream().sorted().toList();
    versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  static Optional<AnnouncedPlugins> parse(String version) {
    List<String> labels = VersionLabels.of(version);
    return labels.contains(PRESENT)
        ? Optional.of(
            new AnnouncedPlugins(
                names(labels, INTERCEPTOR),
                names(labels, REQUIRED),
                pairs(labels, VERSION),
                pairs(labels, OPTION)))
        : Optional.empty();
  }

  List<String> labels() {
    List<String> labels = new ArrayList<>(List.of(PRESENT));
    interceptors.forEach(name -> labels.add(INTERCEPTOR + name));
    required.forEach(name -> labels.add(REQUIRED + name));
    versions.forEach((part, version) -> labels.add(label(VERSION, part, version)));
    options.forEach((name, digest) -> labels.add(label(OPTION, name, digest)));
    return labels;
  }

  /** Describes how the versions and options of {@code other} differ from these. */
  List<String> differencesOf(AnnouncedPlugins other) {
    List<String> found = new ArrayList<>();
    if (versions.isEmpty() || other.versions.isEmpty()) {
      return found;
    }
    versions.forEach((part, own) -> {
      String theirs = other.versions.getOrDefault(part, own);
      if (!theirs.equals(own)) {
        found.add("its %s is '%s', not '%s'".formatted(part, theirs, own));
      }
    });
    Stream.concat(options.keySet().stream(), other.options.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(options.get(name), other.options.get(name)))
        .forEach(name -> found.add("its --%s has another value".formatted(name)));
    return found;
  }

  /** A label has only letters, digits and hyphens. */
  private static String label(String prefix, String name, String value) {
    return prefix + HexFormat.of().formatHex((name + "=" + value).getBytes(UTF_8));
  }

  private static Map<String, String> pairs(List<String> labels, String prefix) {
    Map<String, String> pairs = new TreeMap<>();
    for (String hex : names(labels, prefix)) {
      String[] pair = new String(HexFormat.of().parseHex(hex), UTF_8).split("=", 2);
      pairs.put(pair[0], pair[1]);
    }
    return pairs;
  }

  private static List<String> names(List<String> labels, String prefix) {
    return labels.stream()
        .filter(label -> label.startsWith(prefix))
        .map(label -> label.substring(prefix.length()))
        .toList();
  }
}
