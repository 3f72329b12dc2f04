// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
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

  /** Whether a class of this jar refers to a class of {@code other}. */
  boolean refersTo(Library other) throws IOException {
    try (ZipFile zip = new ZipFile(other.jar.toFile())) {
      List<String> classes =
          zip.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.contains("/") && name.endsWith(".class"))
              .map(name -> Pattern.quote(name.substring(0, name.length() - ".class".length())))
              .toList();
      return !classes.isEmpty() && hasClassThatNames(Pattern.compile(String.join("|", classes)));
    }
  }

  boolean hasClassThatNames(Pattern name) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry :
          zip.stream().filter(each -> each.getName().endsWith(".class")).toList()) {
        try (InputStream in = zip.getInputStream(entry)) {
          if (name.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)).find()) {
            return true;
          }
        }
      }
      return false;
    }
  }

  String fileName() {
    return artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
  }
}
