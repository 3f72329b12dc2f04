// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.recipes;

import io.cairn.client.CairnClient;
import io.cairn.environment.FreePorts;
import io.cairn.harness.ChildProcess;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Times each recipe with few and with many contenders, in Java and in Go, and prints a table. */
final class RecipeComparison {
  private static final List<String> ONLY_IN_JAVA =
      List.of("leader task", "semaphore", "configuration");

  private static final Duration WARM_UP = Duration.ofMinutes(1);

  private final String url;
  private final String goProgram;
  private final Duration span;

  private RecipeComparison(String url, String goProgram, Duration span) {
    this.url = url;
    this.goProgram = goProgram;
    this.span = span;
  }

  /**
   * The arguments are the server's program, the Go program, the milliseconds per figure, and any
   * recipes to time instead of all.
   */
  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory("compare-recipes");
    Urls clients = Urls.of(FreePorts.next());
    var member =
        new MemberCommand(arguments[0], "a", directory, clients, Urls.of(FreePorts.next()));
    try (var server = ChildProcess.start(member.alone(), null, "ready to serve client requests")) {
      server.awaitReady();
      Duration span = Duration.ofMillis(Long.parseLong(arguments[2]));
      List<String> chosen = List.of(arguments).subList(3, arguments.length);
      new RecipeComparison(clients.advertised(), arguments[1], span)
          .run(chosen.isEmpty() ? RecipeLoads.RECIPES : chosen);
    } finally {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private void run(List<String> recipes) throws Exception {
    GoNeighbour.check(url, goProgram);
    System.out.println("The recipes work together with the Go client's.\n");
    // The client and the server are compiled for all loads, before any of them is measured.
    long begunNanos = System.nanoTime();
    for (int round = 0; System.nanoTime() - begunNanos < WARM_UP.toNanos(); round++) {
      for (String recipe : recipes) {
        var _ = java(recipe, "warm-up-" + round + recipe, 16, span.dividedBy(2));
      }
    }
    System.out.println("| per second | Java, 4 | Java, 400 | Go, 4 | Go, 400 |");
    System.out.println("|---|--:|--:|--:|--:|");
    for (String recipe : recipes) {
      System.out.printf(
          "| %s | %s | %s | %s | %s |%n",
          recipe,
          java(recipe, "java-4-" + recipe, 4, span),
          java(recipe, "java-400-" + recipe, 400, span),
          go(recipe, 4),
          go(recipe, 400));
    }
  }

  private String java(String recipe, String name, int contenders, Duration time) throws Exception {
    try (CairnClient cairn = CairnClient.connect(url)) {
      return format(new RecipeLoads(cairn, name, contenders, time).measure(recipe));
    }
  }

  private String go(String recipe, int contenders) throws IOException, InterruptedException {
    if (ONLY_IN_JAVA.contains(recipe)) {
      return "";
    }
    String name = "go-" + contenders + "-" + recipe;
    var command = List.of(goProgram, url, recipe, name, "" + contenders, "" + span.toMillis());
    try (ChildProcess go = ChildProcess.start(command, null)) {
      if (go.awaitExit(span.toSeconds() * 2 + 120) != 0) {
        throw new IOException("the Go client has failed:\n" + go.tail());
      }
      return format(Double.parseDouble(go.lines().getLast()));
    }
  }

  private static String format(double rate) {
    return String.format(Locale.ROOT, "%,.0f", rate);
  }
}
