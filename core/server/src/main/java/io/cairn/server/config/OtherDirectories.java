// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the data directories that settings name in vain. One of them may hold the store. */
final class OtherDirectories {
  private static final List<String> SPELLINGS =
      List.of(MemberOptions.DATA_DIR.name(), "data-directory", "data-path");

  private OtherDirectories() {}

  /** Maps each such directory to a description of its setting. */
  static Map<Path, String> of(List<Entry> entries, Configuration values) {
    Map<Path, String> found = new LinkedHashMap<>();
    for (Entry entry : entries) {
      String why =
          switch (entry.fate()) {
            case APPLIED, UNSET, REPLACED -> "";
            case COMMENTED -> "has a comment after its value";
            case BESIDE_FILE -> "is ignored because of --config-file";
            case LATER_DOCUMENT -> "is not in the first YAML document";
            case UNKNOWN -> "sets no option";
          };
      String value = Entry.COMMENT.split(entry.value(), 2)[0].strip();
      boolean namesDefault =
          entry.name().equals(MemberOptions.NAME.name())
              && MemberOptions.DATA_DIR.of(values).isEmpty();
      if (why.isEmpty()
          || value.isEmpty()
          || (!namesDefault && NearestName.of(entry.name(), SPELLINGS) == null)) {
        continue;
      }
      try {
        found.putIfAbsent(
            Path.of(namesDefault ? value + ".etcd" : value), entry + ", which " + why);
      } catch (InvalidPathException _) {
        // What is not a path holds no store.
      }
    }
    found.remove(values.dataDirectory());
    return found;
  }
}
