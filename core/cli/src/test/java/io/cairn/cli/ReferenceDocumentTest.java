// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.cli.archive.ArchiveAccess;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the reference page of the tool from the texts of its help. */
final class ReferenceDocumentTest {
  private static final Path PAGE = Path.of("../../docs/reference/cairnutl.md");
  private static final String MARK =
      "<!-- ReferenceDocumentTest generates the rest of this page. -->\n";

  /** Options that several commands have, and that the page lists only once. */
  private record Group(String name, List<String> rows) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Archive", rows(ArchiveAccess.addOptions(CommandSpec.create(), List.of()))),
          new Group("Connection", rows(EtcdctlOptions.addTo(CommandSpec.create()))));

  @Test
  void pageIsGeneratedFromTheHelp() throws IOException {
    String text = Files.readString(PAGE);
    assertThat(text).contains(MARK);
    String expected = text.substring(0, text.indexOf(MARK)) + MARK + sections();
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(PAGE, expected);
    }

    assertThat(PAGE)
        .as("to regenerate it: ./build test cli ReferenceDocumentTest -Ddocs.update=true")
        .hasContent(expected);
  }

  private static String sections() {
    var silent = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    CommandSpec root =
        new Cairnutl(
                (_, _) -> new MemoryBackend(), new TestFounding(), new Terminal(silent, silent))
            .parser(List.of())
            .getCommandSpec();
    List<String> global = rows(root);
    StringBuilder page = new StringBuilder();
    commands(root).forEach(command -> page.append(section(command, global)));
    page.append("\n## Options of all commands\n").append(table(global));
    for (Group group : GROUPS) {
      page.append("\n## ").append(group.name()).append(" options\n").append(table(group.rows()));
    }
    return page.toString();
  }

  private static Stream<CommandSpec> commands(CommandSpec parent) {
    return parent.subcommands().isEmpty()
        ? Stream.of(parent)
        : parent.subcommands().values().stream().flatMap(child -> commands(child.getCommandSpec()));
  }

  private static String section(CommandSpec command, List<String> global) {
    String name = command.qualifiedName().substring(Cairnutl.NAME.length() + 1);
    StringBuilder section = new StringBuilder("\n## " + name + "\n\n");
    section.append(markdown(command.usageMessage().description())).append('\n');
    List<String> own = new ArrayList<>(rows(command));
    own.removeAll(global);
    for (Group group : GROUPS) {
      if (own.containsAll(group.rows())) {
        own.removeAll(group.rows());
        String kind = group.name().toLowerCase(Locale.ROOT);
        section.append("The command takes the [%s options](#%s-options).\n".formatted(kind, kind));
      }
    }
    return section.append(table(own)).append(examples(name)).toString();
  }

  private static String examples(String command) {
    String lines =
        Examples.ALL.stream()
            .filter(example -> example.arguments().startsWith(command + " "))
            .map(example -> "# " + example.purpose() + "\ncairnutl " + example.arguments() + "\n")
            .collect(Collectors.joining());
    return lines.isEmpty() ? "" : "\n```sh\n" + lines + "```\n";
  }

  private static String table(List<String> rows) {
    return rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + String.join("", rows);
  }

  private static List<String> rows(CommandSpec command) {
    return Stream.concat(
            command.positionalParameters().stream()
                .map(operand -> row(operand.paramLabel(), operand.description())),
            command.options().stream()
                .filter(option -> !option.hidden())
                .map(option -> row(usage(option), option.description())))
        .toList();
  }

  private static String usage(OptionSpec option) {
    String names = String.join(", ", option.names());
    return option.arity().min() == 0 ? names : names + " " + option.paramLabel();
  }

  private static String row(String usage, String[] description) {
    return "| `" + usage.replace("|", "\\|") + "` | " + markdown(description) + " |\n";
  }

  /** Joins the lines of a help text, and formats its quoted values and its flags as code. */
  private static String markdown(String[] lines) {
    return String.join(" ", lines)
        .replaceAll("%n|\\R", " ")
        .replaceAll("\\B'([^']+)'\\B|(--[a-z0-9-]+)", "`$1$2`")
        .replace("|", "\\|")
        .replace("<", "\\<");
  }
}
