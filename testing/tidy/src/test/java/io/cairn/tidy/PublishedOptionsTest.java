// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Command lines of the last release work with this build, and the notes for the upgrade name each
 * changed default. {@code -Dtidy.release=true} makes this build's options the baseline.
 */
final class PublishedOptionsTest {
  private final Path root = SourceTree.ofThisBuild().root();

  @Test
  void releasedFlagsAreStillThereWithTheirDefaults() throws Exception {
    Path file = root.resolve("testing/tidy/src/test/resources/released-options.txt");
    Path changes = file.resolveSibling("changed-defaults.txt");
    List<String> released = Files.readAllLines(file);
    Set<String> offered = PublishedOptions.ofThisBuild();

    assertThat(released).contains("cairn --name", "cairnutl snapshot restore --name").isSorted();
    assertThat(
            PublishedOptions.incompatibilities(
                Set.copyOf(released), offered, Files.readAllLines(changes), notes()))
        .as(
            "Released configurations would break. Keep each option and command. If a default must"
                + " change, add the text after the colon to %s, and name the option in the newest"
                + " section of docs/operate/upgrade.md",
            changes)
        .isEmpty();
    if (Boolean.getBoolean("tidy.release")) {
      Files.write(file, offered);
      Files.writeString(changes, "");
    }
  }

  @Test
  void plantedChangesAreReportedUnlessANoteExplainsADefault() {
    Set<String> released =
        PublishedOptions.ofServer(
            """
              --size '1'
                A size.
              --size-noted '1'
                A size.
              --share ''
                A share; by default a third.
            Flags that have no effect:
              --kept --lost
            """);
    Set<String> offered =
        PublishedOptions.ofServer(
            """
              --size '2'
                A size.
              --size-noted '2'
                A size.
              --share ''
                A share; by default a quarter.
            Flags that have no effect:
              --kept --added --plugin-taken
            """);

    List<String> accepted =
        List.of("cairn --size defaults to '2'", "cairn --size-noted defaults to '2'");
    String notes = "`--size-noted`, `--share`, `--lost`";

    assertThat(PublishedOptions.incompatibilities(released, offered, accepted, notes))
        .containsExactly(
            "changed, and lacks a note: cairn --size",
            "changed, and lacks this line: cairn --share defaults to ''; by default a quarter.",
            "removed: cairn --lost",
            "reserved for plugins: cairn --plugin-taken");
  }

  @Test
  void plantedChangesOfTheChartAreReported() {
    Set<String> released = PublishedOptions.ofChart("{a: {size: 1, noted: 1, lost: []}}");
    Set<String> offered = PublishedOptions.ofChart("{a: {size: 2, noted: 2, added: {}}}");

    assertThat(
            PublishedOptions.incompatibilities(
                released, offered, List.of("chart a.noted defaults to '2'"), "Set `a.noted`."))
        .containsExactly(
            "changed, and lacks this line: chart a.size defaults to '2'", "removed: chart a.lost");
  }

  @Test
  void upgradeStepsNameThisRelease() {
    String name = Release.current().name();

    assertThat(SourceTree.read(root.resolve("docs/operate/upgrade.md")))
        .contains("this release, " + name + ",", "+" + name + "_*.deb", "release=\"" + name + "\"");
  }

  /** The manual's section for an upgrade from the last release. */
  private String notes() {
    String heading = "\n### From " + Release.previous().name() + "\n";
    String page = SourceTree.read(root.resolve("docs/operate/upgrade.md"));
    assertThat(page).contains(heading);
    int start = page.indexOf(heading);
    return page.substring(start).split("\n##", 3)[1];
  }
}
