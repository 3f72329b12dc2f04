// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;

/** Tests an object store. The store and its test fixture must be packaged in a jar. */
public final class ArchiveKit implements KitCommand {
  /** Creates the kit for the command-line runner. */
  public ArchiveKit() {}

  /** Runs the whole suite programmatically, and reports each failure to {@code progress}. */
  public static Report examine(String subject, ArchiveFixture fixture, Consumer<String> progress) {
    return new Examination(ArchiveRules.CATALOGUE, subject)
        .given(ArchiveFixture.class, fixture)
        .telling(progress)
        .run(GivenArchiveConformance.class);
  }

  @Override
  public String name() {
    return "archive";
  }

  @Override
  public String summary() {
    return "whether an object store keeps the contract io.cairn.spi.archive";
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines("object stores");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    String subject = "object store of '" + options.require("--fixture") + "'";
    return FixtureJars.examine(
        options,
        ArchiveFixture.class,
        fixture -> {
          try {
            fixture.open("kit").close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        fixture -> {
          progress.println("examining the " + subject);
          return examine(subject, fixture, progress::println);
        });
  }
}
