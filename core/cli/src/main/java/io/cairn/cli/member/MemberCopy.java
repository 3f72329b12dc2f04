// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import io.cairn.cli.command.ScratchDirectory;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.operations.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Predicate;

/**
 * Copies the identity, the engines and the log of a stopped member. Opening any of these changes
 * its files, and the original may be the last copy of a store.
 */
record MemberCopy(Path target, Predicate<String> isOfLog) {
  private static final String WANTED = "FORMAT|CALLED|CURRENT.*|engine-.*";

  /**
   * Adds the files that the data directory {@code source} has, and replaces those of equal name.
   */
  void add(Path source) throws ToolException {
    try {
      copyEntries(source, MemberDirectory.MEMBER, name -> name.matches(WANTED));
      // A log directory that the operator has chosen may hold anything.
      copyEntries(source, MemberDirectory.WAL, isOfLog);
    } catch (IOException e) {
      throw new ToolException(
          "cannot copy '%s' to '%s': %s; run this command as the user that runs the server, and name a directory with enough space in %s"
              .formatted(source, target, FileFailure.describe(e), ScratchDirectory.OPTION),
          e);
    }
  }

  private void copyEntries(Path source, String directory, Predicate<String> isWanted)
      throws IOException {
    Files.createDirectories(target.resolve(directory));
    for (String name : new FileDisk(source).list(directory).stream().filter(isWanted).toList()) {
      String path = directory + "/" + name;
      if (Files.isDirectory(source.resolve(path))) {
        copyEntries(source, path, _ -> true);
      } else {
        Files.copy(source.resolve(path), target.resolve(path), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
