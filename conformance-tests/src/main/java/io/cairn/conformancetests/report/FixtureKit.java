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
  private final String name;
  private final String subject;
  private final Class<T> type;
  private final Consumer<T> create;

  /**
   * Creates a kit.
   *
   * @param name the name of the command. The contract's package has the same name under {@code
   *     io.cairn.spi}
   * @param subject the kind of plugin, such as {@code TLS provider}
   * @param create creates one instance of the plugin before the tests, so that a broken fixture is
   *     reported early
   */
  protected FixtureKit(String name, String subject, Class<T> type, Consumer<T> create) {
    this.name = name;
    this.subject = subject;
    this.type = type;
    this.create = create;
  }

  /** Runs the kit's suites. {@code title} is the tested implementation's name in the report. */
  protected abstract Report examine(String title, T fixture, Consumer<String> progress);

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final String summary() {
    return "whether the " + subject + " keeps the contract io.cairn.spi." + name;
  }

  @Override
  public final List<String> optionLines() {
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
          return examine(title, fixture, progress::println);
        });
  }
}
