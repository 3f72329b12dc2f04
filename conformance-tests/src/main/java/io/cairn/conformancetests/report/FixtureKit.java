// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.io.PrintStream;
import java.util.List;
import java.util.function.Consumer;

/**
 * A kit that uses a fixture to create the implementation under test. The options {@code --jar} and
 * {@code --fixture} specify the fixture.
 *
 * @param <T> the interface of the fixture
 */
public abstract class FixtureKit<T> implements KitCommand {
  private final Catalogue catalogue;
  private final String subject;
  private final Class<T> type;
  private final Consumer<T> create;

  /**
   * Creates a kit.
   *
   * @param catalogue the rules. The command has the name of their kit, as does the package of the
   *     contract under {@code io.cairn.spi}
   * @param subject the kind of plugin, such as {@code TLS provider}
   * @param create creates one instance of the plugin before the tests, so that a broken fixture is
   *     reported early
   */
  protected FixtureKit(Catalogue catalogue, String subject, Class<T> type, Consumer<T> create) {
    this.catalogue = catalogue;
    this.subject = subject;
    this.type = type;
    this.create = create;
  }

  /** Runs the kit's suites in {@code examination}, which has been given the fixture. */
  protected abstract Report runSuites(Examination examination, T fixture);

  /** Returns all rules, in the order in which the report lists them. */
  public final Catalogue catalogue() {
    return catalogue;
  }

  /**
   * Runs the kit from a program. {@code title} is the tested implementation's name in the report.
   */
  public final Report examine(String title, T fixture) {
    return runSuites(prepare(title, fixture), fixture);
  }

  @Override
  public final String name() {
    return catalogue.kit();
  }

  @Override
  public String summary() {
    return "whether the " + subject + " keeps the contract io.cairn.spi." + name();
  }

  @Override
  public List<String> optionLines() {
    return FixtureJars.optionLines(subject);
  }

  @Override
  public final Report run(Options options, PrintStream progress) throws CannotRunException {
    String title = subject + " of '" + options.require("--fixture") + "'";
    return FixtureJars.examine(
        options,
        type,
        create,
        fixture -> {
          progress.println("examining the " + title);
          return runSuites(prepare(title, fixture).telling(progress::println), fixture);
        });
  }

  private Examination prepare(String title, T fixture) {
    return new Examination(catalogue, title).given(type, fixture);
  }
}
