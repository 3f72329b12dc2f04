// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.runner;

import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a kit: reads the common options, and writes the reports. */
final class Runner {
  private static final int USAGE = 2;
  private static final List<String> COMMON =
      List.of(
          "--level LEVEL  smoke (the default) or full: more and longer random histories",
          "--seed NUMBER  repeat the random tests with the seed that a report names",
          "--rule ID      test only this rule (S4, PUT-3) or group (LOCK); may be repeated",
          "--fail-fast    stop at the first failure of a MUST rule",
          "--json FILE    write the report as JSON",
          "--html FILE    write the report as HTML");

  private final List<KitCommand> commands;
  private final PrintStream out;
  private final PrintStream err;

  Runner(List<KitCommand> commands, PrintStream out, PrintStream err) {
    this.commands = commands;
    this.out = out;
    this.err = err;
  }

  int run(List<String> arguments) {
    if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
      (arguments.isEmpty() ? err : out).print(usage());
      return arguments.isEmpty() ? USAGE : 0;
    }
    try {
      KitCommand command = command(arguments.getFirst());
      Options options = Options.parse(arguments.subList(1, arguments.size()), switches(command));
      options.requireOnly(names(command));
      prepare(options);
      Optional<Path> json = fileFor(options.find("--json"));
      Optional<Path> html = fileFor(options.find("--html"));
      Thread whenStopped = new Thread(() -> publishUnfinished(json, html));
      Runtime.getRuntime().addShutdownHook(whenStopped);
      Report report;
      try {
        report = examine(command, options);
      } finally {
        withdraw(whenStopped);
      }
      publish(report, json, html);
      return report.exitCode();
    } catch (CannotRunException e) {
      err.println(e.getMessage());
      return USAGE;
    }
  }

  private void publish(Report report, Optional<Path> json, Optional<Path> html)
      throws CannotRunException {
    out.print(report.toText());
    write(json, report.toJson());
    write(html, report.toHtml());
  }

  private void publishUnfinished(Optional<Path> json, Optional<Path> html) {
    Optional<Report> report = Examination.findUnfinishedReport();
    if (report.isPresent()) {
      try {
        publish(report.get(), json, html);
      } catch (CannotRunException e) {
        err.println(e.getMessage());
      }
    }
  }

  private static void withdraw(Thread hook) throws CannotRunException {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The results of the last tests are missing, so only the hook may report.
      throw new CannotRunException("the kit was stopped", e);
    }
  }

  private Report examine(KitCommand command, Options options) throws CannotRunException {
    Map<String, String> ofPlugin = new TreeMap<>();
    for (String option : options.list("--option")) {
      String[] parts = option.split("=", 2);
      if (parts.length < 2) {
        throw new CannotRunException("option '--option' must have the form NAME=VALUE");
      }
      ofPlugin.put(UsedOptions.PROPERTY + parts[0], parts[1]);
    }
    try {
      ofPlugin.forEach(System::setProperty);
      System.setProperty("cairn.kit.rules", String.join(",", options.list("--rule")));
      System.setProperty("cairn.kit.fail-fast", options.find("--fail-fast").orElse("false"));
      Report report = command.run(options, err);
      for (String asked : options.list("--rule")) {
        if (report.results().stream()
            .noneMatch(each -> each.rule().id().matches(Pattern.quote(asked) + "(-\\d+)?"))) {
          throw new CannotRunException(
              "the " + command.name() + " kit has no rule or group '" + asked + "'");
        }
      }
      return report;
    } finally {
      ofPlugin.keySet().forEach(System::clearProperty);
      System.clearProperty("cairn.kit.rules");
      System.clearProperty("cairn.kit.fail-fast");
    }
  }

  private KitCommand command(String name) throws CannotRunException {
    return commands.stream()
        .filter(command -> command.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new CannotRunException(
                "unknown kit '"
                    + name
                    + "'; the kits are "
                    + commands.stream().map(KitCommand::name).toList()));
  }

  private static Set<String> names(KitCommand command) {
    Set<String> names = new LinkedHashSet<>();
    command.optionLines().forEach(line -> names.add(firstWord(line)));
    COMMON.forEach(line -> names.add(firstWord(line)));
    return names;
  }

  /** Returns the options that take no value. They are recognized from the command's help text. */
  private static Set<String> switches(KitCommand command) {
    return Stream.concat(command.optionLines().stream(), COMMON.stream())
        .filter(line -> line.matches("\\S+  .*"))
        .map(Runner::firstWord)
        .collect(Collectors.toSet());
  }

  private static String firstWord(String line) {
    return line.split(" ", 2)[0];
  }

  /** Sets the system properties that suites and their child processes read. */
  private static void prepare(Options options) throws CannotRunException {
    Optional<String> level = options.find("--level");
    if (level.isPresent()) {
      if (Level.parse(level.get()).isEmpty()) {
        throw new CannotRunException(
            "option '--level' must be 'smoke' or 'full', not '" + level.get() + "'");
      }
      System.setProperty(Level.PROPERTY, level.get());
    }
    Optional<String> seed = options.find("--seed");
    if (seed.isPresent()) {
      try {
        Long.decode(seed.get());
      } catch (NumberFormatException e) {
        throw new CannotRunException(
            "option '--seed' must be a number, not '" + seed.get() + "'", e);
      }
      System.setProperty("cairn.seed", seed.get());
    }
  }

  /**
   * Resolves the path of a report file, and checks that the file is writable. The check is done up
   * front, because the tests take a long time.
   */
  private static Optional<Path> fileFor(Optional<String> name) throws CannotRunException {
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Path file = Path.of(name.get()).toAbsolutePath();
    Path directory = Objects.requireNonNullElse(file.getParent(), file);
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw cannotWrite(file, e);
    }
    if (Files.isDirectory(file) || !Files.isWritable(Files.exists(file) ? file : directory)) {
      throw cannotWrite(file, new AccessDeniedException(file.toString()));
    }
    return Optional.of(file);
  }

  private static void write(Optional<Path> file, String content) throws CannotRunException {
    if (file.isPresent()) {
      try {
        Files.writeString(file.get(), content);
      } catch (IOException e) {
        throw cannotWrite(file.get(), e);
      }
    }
  }

  private static CannotRunException cannotWrite(Path file, IOException cause) {
    return new CannotRunException("cannot write the report to '" + file + "': " + cause, cause);
  }

  private String usage() {
    StringBuilder text = new StringBuilder("usage: cairnutl kit KIT [OPTION VALUE]...\n");
    for (KitCommand command : commands) {
      text.append('\n').append(command.name()).append(": ").append(command.summary()).append('\n');
      command.optionLines().forEach(line -> text.append("  ").append(line).append('\n'));
    }
    text.append("\nevery kit:\n");
    COMMON.forEach(line -> text.append("  ").append(line).append('\n'));
    return text.append("\nexit code: 0 conformant, 1 not conformant, 2 nothing was examined\n")
        .toString();
  }
}
