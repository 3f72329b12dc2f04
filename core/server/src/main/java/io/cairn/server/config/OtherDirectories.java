// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.member.MemberSettings.OtherDirectory;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the data directories that settings name in vain. One of them may hold the store. */
final class OtherDirectories {
  private static final List<String> SPELLINGS =
      List.of(MemberOptions.DATA_DIR.name(), "data-directory", "data-path");

  private OtherDirectories() {}

  static List<OtherDirectory> of(List<Entry> entries, Configuration values) {
    List<OtherDirectory> found = new ArrayList<>();
    for (Entry entry : entries) {
      String why =
          switch (entry.fate()) {
            case APPLIED, UNSET, REPLACED -> "";
            case COMMENTED -> "without the comment after its value";
            case BESIDE_FILE -> "which --config-file overrides";
            case LATER_DOCUMENT -> "which is not in the first YAML document";
            case UNKNOWN -> "which sets no option";
          };
      String value = Entry.COMMENT.split(entry.value(), 2)[0].strip();
      // Without --data-dir, the directory is named after the member.
      boolean namesDefault =
          entry.name().equals(MemberOptions.NAME.name())
              && MemberOptions.DATA_DIR.of(values).isEmpty();
      String path = namesDefault ? value + ".etcd" : value;
      if (!why.isEmpty()
          && (namesDefault || NearestName.of(entry.name(), SPELLINGS) != null)
          && !value.isEmpty()
          && isOther(path, values.dataDirectory())) {
        found.add(new OtherDirectory(entry + ", " + why + ",", path));
      }
    }
    return found.stream().distinct().toList();
  }

  private static boolean isOther(String path, Path own) {
    try {
      return !Path.of(path).equals(own);
    } catch (InvalidPathException e) {
      return false; // What is not a path holds no store.
    }
  }
}
