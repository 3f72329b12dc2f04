// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The examples at the end of the help. A command shows its own examples and those of its
 * subcommands.
 */
final class Examples {
  /** One example command line. Its arguments are separated by single spaces. */
  record Example(String purpose, String arguments) {}

  static final List<Example> ALL =
      List.of(
          new Example(
              "Show the revision and size of a backup", "snapshot status backup.db -w table"),
          new Example(
              "Restore a backup as a single member",
              "snapshot restore backup.db --data-dir restored"),
          new Example(
              "Move from etcd, with revisions and history",
              "snapshot restore etcd.db --bump-revision 0"),
          new Example(
              "Move a stopped member to another backend",
              "migrate --data-dir default.etcd --from rocksdb --to lmdb"),
          new Example(
              "Keep a restored copy equal to a running etcd",
              "follow --from http://10.0.0.1:2379 --to http://10.0.0.1:12379"),
          new Example(
              "Copy the keys of kine into a backup",
              "snapshot from-kine kine.db --from http://127.0.0.1:2379"),
          new Example("Find the clients with the most requests", "top --sort requests"),
          new Example("Find what fills a backup", "du /registry/ --backup backup.db"),
          new Example("Preview the return of deleted keys", "undo /config/ --deleted 1873002"),
          new Example("Reclaim a stopped member's free space", "defrag --data-dir default.etcd"),
          new Example(
              "Create a CA and certificates for a member and a client",
              "cert m1=10.0.0.1,m1.example.com --client app"));

  private Examples() {}

  /** Adds the examples to {@code command} and to all its subcommands. */
  static void addTo(CommandLine command) {
    String prefix = command.getCommandSpec().qualifiedName() + " ";
    String[] lines =
        ALL.stream()
            .filter(example -> line(example).startsWith(prefix))
            .flatMap(example -> Stream.of("  # " + example.purpose(), "  " + line(example)))
            .toArray(String[]::new);
    if (lines.length > 0) {
      // Put the examples in a custom help section, which picocli prints verbatim. If they were in
      // the footer, picocli would wrap their lines.
      command
          .getHelpSectionMap()
          .put(
              UsageMessageSpec.SECTION_KEY_FOOTER,
              _ -> "\nExamples:\n" + String.join("\n", lines) + "\n");
    }
    command.getSubcommands().values().forEach(Examples::addTo);
  }

  private static String line(Example example) {
    return Cairnutl.NAME + " " + example.arguments();
  }
}
