// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.nio.file.Path;
import java.util.List;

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

  String fileName() {
    return artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier) + ".jar";
  }
}
