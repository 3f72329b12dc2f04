// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * A jar included in a distribution.
 *
 * @param classifier the Maven classifier; empty if there is none
 * @param jar the file as it was published
 * @param licenses the licences that the POM declares
 * @param requires the {@code group:artifact} of each direct dependency, whether it is shipped or
 *     not
 */
record Library(
    String group,
    String artifact,
    String version,
    String classifier,
    Path jar,
    List<License> licenses,
    List<String> requires) {

  /** A licence as a POM declares it. The URL is empty if the POM has none. */
  record License(String name, String url) {}

  String key() {
    return group + ":" + artifact;
  }

  boolean listsPlugins() throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return Stream.of("plugin.Plugin", "storage.StorageBackend")
          .anyMatch(service -> zip.getEntry("META-INF/services/io.cairn.spi." + service) != null);
    }
  }

  String fileName() {
    return artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
  }
}
