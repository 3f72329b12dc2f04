// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.FixtureJars;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.PrintStream;
import java.util.List;

/** Examines a TLS provider in a jar, with a fixture in the same jar. */
public final class TlsKit implements KitCommand {
  /** Called by the runner. */
  public TlsKit() {}

  @Override
  public String name() {
    return "tls";
  }

  @Override
  public String summary() {
    return "whether a TLS provider keeps the contract io.cairn.spi.tls";
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines("provider");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    String name = options.require("--fixture");
    String subject = "TLS provider of '" + name + "'";
    return FixtureJars.examine(
        options,
        TlsFixture.class,
        TlsFixture::provider,
        fixture -> {
          progress.println("examining the " + subject);
          return new TlsExamination(subject, fixture).telling(progress::println).run();
        });
  }
}
