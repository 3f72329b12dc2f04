// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the files of etcd, which may be running. No message may advise changing them. */
public final class EtcdFiles {
  /** etcd names a log segment by its sequence and first index; Cairn uses one number. */
  private static final Pattern SEGMENT = Pattern.compile("\\p{XDigit}{16}-\\p{XDigit}{16}\\.wal");

  private EtcdFiles() {}

  /** Describes what etcd has written to {@code directory}, such as "the log of etcd ('...')". */
  public static Optional<String> find(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    for (String database : List.of("member/snap/db", "snap/db")) {
      if (Files.exists(directory.resolve(database))) {
        return Optional.of("the data of etcd ('" + database + "')");
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(SEGMENT.asMatchPredicate())
          .min(Comparator.naturalOrder())
          .map(name -> "the log of etcd ('" + name + "')");
    }
  }
}
