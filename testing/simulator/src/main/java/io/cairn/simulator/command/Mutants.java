// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Plants bugs, one at a time, into copies of the sources, and checks whether the simulator finds
 * them. If a bug goes undetected, the simulator lacks a check, a fault or a generator.
 *
 * <p>A bug is a patch file in {@code testing/simulator/src/mutants}; its first lines say how many
 * seeds the simulator may try. The run fails if none of those seeds reveals the bug. The run also
 * fails if a patch does not apply. The simulator runs in a separate process, with the patched
 * classes first on its class path.
 */
final class Mutants {
  /** The bugs of a normal run. Nearly every seed finds them, however the code changes. */
  private static final List<String> QUICK = List.of("canary", "m01", "m03");

  /** In a hunt of fewer seeds, the optimizing JIT compiler takes more time than it saves. */
  private static final int OPTIMIZED_SEEDS_MIN = 250;

  private static final int RANGES = 3;

  private final PrintStream out;
  private final Path root;

  Mutants(PrintStream out) {
    this.out = out;
    this.root = root();
  }

  /**
   * A planted bug.
   *
   * @param foundIn the number of seeds that were needed to find the bug last time; 0 if it was
   *     never found
   */
  private record Mutant(String name, int seeds, int foundIn, List<String> patch) {}

  /**
   * Plants bugs and checks that each is found.
   *
   * @param names selects bugs by name prefix; each bug is tried once. {@code --all} tries them
   *     three times, with different seeds, and alone it selects every bug. An empty list selects
   *     the canary bug and two others
   */
  int run(List<String> names) throws IOException, InterruptedException {
    boolean all = names.contains("--all");
    List<String> prefixes = names.isEmpty() ? QUICK : names;
    boolean isUnfiltered = all && names.size() == 1;
    List<Mutant> chosen =
        readAll().stream()
            .filter(mutant -> isUnfiltered || prefixes.stream().anyMatch(mutant.name()::startsWith))
            .toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "no planted bug has a name that begins with one of " + names);
    }
    int survivors = 0;
    for (Mutant mutant : chosen) {
      if (!hunt(mutant, compile(mutant), all ? RANGES : 1)) {
        survivors++;
      }
    }
    out.println(survivors + " of " + chosen.size() + " survived");
    return survivors == 0 ? 0 : 1;
  }

  /**
   * Applies every patch in memory.
   *
   * @throws IllegalArgumentException naming the first patch that does not fit the sources any more
   */
  void requireFittingPatches() throws IOException {
    for (Mutant mutant : readAll()) {
      var _ = apply(mutant);
    }
  }

  private static Path root() {
    for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.isDirectory(at.resolve(".mvn"))) {
        return at;
      }
    }
    throw new IllegalArgumentException(
        "mutants need the sources, but there is no directory '.mvn' here or in a parent "
            + "directory");
  }

  private List<Mutant> readAll() throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.list(root.resolve("testing/simulator/src/mutants"))) {
      files = found.filter(file -> file.toString().endsWith(".patch")).sorted().toList();
    }
    List<Mutant> mutants = new ArrayList<>();
    for (Path file : files) {
      List<String> lines = Files.readAllLines(file);
      int seeds = number(lines, "seeds ");
      if (seeds == 0) {
        throw new IllegalArgumentException(file + " has no line 'seeds'");
      }
      mutants.add(
          new Mutant(
              file.getFileName().toString().replace(".patch", ""),
              seeds,
              number(lines, "found in "),
              lines));
    }
    return mutants;
  }

  /**
   * Parses the number from the line that starts with {@code beginning}. Returns 0 if there is no
   * such line.
   */
  private static int number(List<String> lines, String beginning) {
    return lines.stream()
        .filter(line -> line.startsWith(beginning))
        .mapToInt(line -> Integer.parseInt(line.substring(beginning.length()).split(" ", -1)[0]))
        .findFirst()
        .orElse(0);
  }

  /** Compiles the patched sources. */
  private Path compile(Mutant mutant) throws IOException {
    Path directory = root.resolve("testing/simulator/target/mutants").resolve(mutant.name());
    Path sources = directory.resolve("sources");
    Path classes = Files.createDirectories(directory.resolve("classes"));
    List<Path> changed = new ArrayList<>();
    for (Map.Entry<String, String> file : apply(mutant).entrySet()) {
      Path copy = sources.resolve(file.getKey());
      Files.createDirectories(copy.getParent());
      Files.writeString(copy, file.getValue());
      changed.add(copy);
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      List<String> options =
          List.of(
              "-proc:none",
              "-nowarn",
              "-parameters",
              "-d",
              classes.toString(),
              "-classpath",
              System.getProperty("java.class.path"));
      boolean done =
          compiler
              .getTask(null, files, null, options, null, files.getJavaFileObjectsFromPaths(changed))
              .call();
      if (!done) {
        throw new IllegalArgumentException(mutant.name() + " does not compile");
      }
    }
    return classes;
  }

  /**
   * Applies the patch in memory. Returns a map from each changed file's path to its new content.
   */
  private Map<String, String> apply(Mutant mutant) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    String path = "";
    List<String> before = new ArrayList<>();
    List<String> after = new ArrayList<>();
    List<String> lines = new ArrayList<>(mutant.patch());
    lines.add("@@");
    boolean inHunk = false;
    for (String line : lines) {
      if (line.startsWith("@@") || line.startsWith("--- ")) {
        if (inHunk) {
          texts.put(path, replaced(mutant, path, texts, before, after));
          before.clear();
          after.clear();
        }
        inHunk = line.startsWith("@@");
      } else if (line.startsWith("+++ ")) {
        path = line.substring("+++ b/".length()).strip();
        inHunk = false;
      } else if (inHunk) {
        char sign = line.isEmpty() ? ' ' : line.charAt(0);
        String text = line.isEmpty() ? "" : line.substring(1);
        if (sign != '+') {
          before.add(text);
        }
        if (sign != '-') {
          after.add(text);
        }
      }
    }
    return texts;
  }

  private String replaced(
      Mutant mutant,
      String path,
      Map<String, String> texts,
      List<String> before,
      List<String> after)
      throws IOException {
    String known = texts.get(path);
    String text = known == null ? Files.readString(root.resolve(path)) : known;
    String from = String.join("\n", before);
    int at = text.indexOf(from);
    if (before.isEmpty() || at < 0 || text.indexOf(from, at + 1) >= 0) {
      throw new IllegalArgumentException(
          "the patch of '"
              + mutant.name()
              + "' does not fit '"
              + path
              + "' in exactly one place; update the patch");
    }
    return text.substring(0, at) + String.join("\n", after) + text.substring(at + from.length());
  }

  /** Returns whether each range of seeds finds the bug. */
  private boolean hunt(Mutant mutant, Path classes, int ranges)
      throws IOException, InterruptedException {
    ProcessBuilder hunter =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=" + (ranges * mutant.foundIn() < OPTIMIZED_SEEDS_MIN ? 1 : 4),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            classes + System.getProperty("path.separator") + System.getProperty("java.class.path"),
            CairnSim.class.getName(),
            "hunt");
    for (int range = 0; range < ranges; range++) {
      long before = 1_000_000L * range;
      hunter.command().add(Long.toString(before + 1));
      hunter.command().add(Long.toString(before + mutant.seeds()));
    }
    if (mutant.patch().contains("needs the operator")) {
      hunter.command().add("--operator");
    }
    Process process = hunter.redirectErrorStream(true).start();
    int found = 0;
    try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        out.println("%s: %.300s".formatted(mutant.name(), line));
        if (line.startsWith("found ")) {
          found++;
        }
      }
    }
    process.waitFor();
    return found == ranges;
  }
}
