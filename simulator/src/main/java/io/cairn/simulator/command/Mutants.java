// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Plants bugs, one at a time, into copies of the sources, and checks whether the simulator finds
 * them. If a bug goes undetected, the simulator lacks a check, a fault or a generator.
 *
 * <p>A bug is a patch file in {@code simulator/src/mutants}; its first lines say how many seeds the
 * simulator may try. The run fails if none of those seeds reveals the bug. The run also fails if a
 * patch does not apply. The simulator runs in a separate process, with the patched classes first on
 * its class path.
 */
final class Mutants {
  /**
   * Each planted bug has a budget, which is the number of seeds that the simulator may try. A
   * normal run skips bugs whose budget exceeds this value.
   */
  private static final int CHEAP_SEEDS = 500;

  /**
   * A normal run tries only bugs that are easy to find, namely those last found within this many
   * seeds. A rarer bug could be missed by chance, because any code change alters what each seed
   * does.
   */
  private static final int QUICK_SEEDS = 3;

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
  private record Mutant(String name, int seeds, int foundIn, List<String> patch) {
    boolean isQuick() {
      return seeds <= CHEAP_SEEDS && foundIn > 0 && foundIn <= QUICK_SEEDS;
    }
  }

  /**
   * Plants bugs and checks that each is found.
   *
   * @param names selects bugs by name prefix; each bug is tried once. {@code --all} tries every bug
   *     three times, with different seeds. An empty list selects the canary bug and two others
   */
  int run(List<String> names) throws IOException, InterruptedException {
    boolean all = names.contains("--all");
    List<Mutant> mutants = readAll();
    List<Mutant> chosen =
        all || names.isEmpty()
            ? choose(all, mutants)
            : mutants.stream()
                .filter(mutant -> names.stream().anyMatch(mutant.name()::startsWith))
                .toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "no planted bug has a name that begins with one of " + names);
    }
    Set<String> survivors = new TreeSet<>();
    for (Mutant mutant : chosen) {
      Path classes = compile(mutant);
      for (int range = 0; range < (all ? RANGES : 1); range++) {
        long from = 1 + 1_000_000L * range;
        String found = hunt(mutant, classes, from, names.isEmpty());
        out.println(mutant.name() + ": " + found);
        if (!found.startsWith("found")) {
          survivors.add(mutant.name());
        }
      }
    }
    out.println(survivors.size() + " of " + chosen.size() + " survived");
    return survivors.isEmpty() ? 0 : 1;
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

  private List<Mutant> choose(boolean all, List<Mutant> mutants) throws IOException {
    if (all) {
      return mutants;
    }
    List<Mutant> cheap = new ArrayList<>();
    List<Mutant> chosen = new ArrayList<>();
    for (Mutant mutant : mutants) {
      if (mutant.name().startsWith("canary")) {
        chosen.add(mutant);
      } else if (mutant.isQuick()) {
        cheap.add(mutant);
      }
    }
    // The choice of bugs is derived from the Git commit, so all runs of one commit try the same
    // bugs.
    int first = Math.floorMod(commit().hashCode(), Math.max(1, cheap.size()));
    for (int i = 0; i < Math.min(2, cheap.size()); i++) {
      chosen.add(cheap.get((first + i) % cheap.size()));
    }
    return chosen;
  }

  /** Returns the Git commit that is checked out, or an empty string if there is none. */
  private String commit() throws IOException {
    Path git = root.resolve(".git");
    if (Files.isRegularFile(git)) {
      // In a linked worktree, .git is a file that contains the path of the actual Git directory.
      git = root.resolve(Files.readString(git).substring("gitdir:".length()).strip());
    }
    Path head = git.resolve("HEAD");
    if (!Files.exists(head)) {
      return "";
    }
    String named = Files.readString(head).strip();
    if (!named.startsWith("ref:")) {
      return named;
    }
    String ref = named.substring("ref:".length()).strip();
    Path common = git.resolve("commondir");
    Path shared = Files.exists(common) ? git.resolve(Files.readString(common).strip()) : git;
    Path loose = shared.resolve(ref);
    // If the ref has no file of its own, Git has moved it to packed-refs. Such a ref rarely
    // changes, so use its name instead of the commit hash.
    return Files.exists(loose) ? Files.readString(loose).strip() : named;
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
    try (Stream<Path> found = Files.list(root.resolve("simulator/src/mutants"))) {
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
    Path directory = root.resolve("simulator/target/mutants").resolve(mutant.name());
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

  private static String hunt(Mutant mutant, Path classes, long from, boolean isShort)
      throws IOException, InterruptedException {
    ProcessBuilder hunter =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx1g",
            "-XX:+UseSerialGC",
            // In a short run, the optimizing JIT compiler takes more time than it saves.
            "-XX:TieredStopAtLevel=" + (isShort ? 1 : 4),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            classes + System.getProperty("path.separator") + System.getProperty("java.class.path"),
            CairnSim.class.getName(),
            "hunt",
            Long.toString(from),
            Long.toString(from + mutant.seeds() - 1));
    if (mutant.patch().contains("needs the operator")) {
      hunter.command().add("--operator");
    }
    Process process = hunter.redirectErrorStream(true).start();
    String last = "no output";
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        last = line.length() > 300 ? line.substring(0, 300) : line;
      }
    }
    process.waitFor();
    return last;
  }
}
