// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.summingDouble;
import static java.util.stream.Collectors.toSet;

import io.cairn.tidy.ReportedCase.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The last stage of {@code .ci/run} and {@code .ci/soak}. It compares the test reports of the other
 * stages with the sources, because Maven succeeds even if tests were skipped or never selected.
 *
 * <p>The scripts launch this source file, so it uses only the JDK.
 */
final class RunReport {
  private static final String SKIPS = ".ci/skips";
  private static final String SOAK_TAG = "@Tag(\"soak\")";
  private static final Pattern TEST_NAME = Pattern.compile("(Test|IT)\\.java$");
  private static final Pattern CONCRETE_CLASS = Pattern.compile("(?m)^(public )?(final )?class ");
  private static final Pattern TEST_METHOD =
      Pattern.compile("(?m)^  @((Parameterized|Race|Repeated)?Test|TestFactory)\\b");

  private final SourceTree tree;
  private final boolean soak;
  private final List<ReportedCase> cases;

  /** A line of {@link #SKIPS}. */
  private record AllowedSkip(String simpleName, String message) {
    static AllowedSkip parse(String line) {
      List<String> cells = Stream.of(line.split("\\|", -1)).map(String::strip).toList();
      if (cells.size() != 3 || cells.contains("")) {
        throw new IllegalArgumentException(
            SKIPS + ": expected 'class | message | reason': " + line);
      }
      return new AllowedSkip(cells.get(0), cells.get(1));
    }

    boolean covers(ReportedCase test) {
      return test.topLevelClass().endsWith("." + simpleName) && test.message().contains(message);
    }
  }

  RunReport(SourceTree tree, boolean soak, List<ReportedCase> cases) {
    this.tree = tree;
    this.soak = soak;
    this.cases = cases;
  }

  /** Takes the name of the script: {@code run} or {@code soak}. */
  public static void main(String[] arguments) throws Exception {
    SourceTree tree = SourceTree.ofThisBuild();
    Path results = tree.root().resolve("target/ci").resolve(arguments[0]);
    var report = new RunReport(tree, arguments[0].equals("soak"), ReportedCase.readAll(results));
    byte[] list = report.list().getBytes(UTF_8);
    Path file = Files.write(results.resolve("tests.txt"), list);

    System.out.println(
        "The time in the tests of each class, which may overlap with other classes:");
    report.times().forEach(System.out::println);
    System.out.printf(
        "%d tests ran. %s lists them, with the SHA-256 %s%n",
        report.executed().count(),
        tree.name(file),
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(list)));
    List<String> complaints = report.complaints();
    complaints.forEach(System.out::println);
    System.exit(complaints.isEmpty() ? 0 : 1);
  }

  /** Returns a line for each test method that ran, with its number of cases. */
  String list() {
    return executed()
        .collect(groupingBy(ReportedCase::method, TreeMap::new, counting()))
        .entrySet()
        .stream()
        .map(method -> method.getKey() + " " + method.getValue() + "\n")
        .collect(joining());
  }

  List<String> complaints() {
    List<AllowedSkip> allowed =
        SourceTree.read(tree.root().resolve(SKIPS))
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(AllowedSkip::parse)
            .toList();
    List<String> complaints = new ArrayList<>();
    for (ReportedCase test : cases) {
      if (test.outcome() == Outcome.FAILED) {
        complaints.add("FAILED: " + test.summary());
      } else if (test.outcome() == Outcome.SKIPPED
          && allowed.stream().noneMatch(skip -> skip.covers(test))) {
        complaints.add("SKIPPED, but not listed in " + SKIPS + ": " + test.summary());
      }
    }
    Set<String> reported = cases.stream().map(ReportedCase::topLevelClass).collect(toSet());
    expectedClasses()
        .filter(type -> !reported.contains(type))
        .forEach(type -> complaints.add("NOT RUN: " + type));
    return complaints;
  }

  private Stream<ReportedCase> executed() {
    return cases.stream().filter(test -> test.outcome() != Outcome.SKIPPED);
  }

  /** Returns a line for each class. The slowest are last, where a reader of the log finds them. */
  Stream<String> times() {
    return executed()
        .collect(groupingBy(ReportedCase::topLevelClass, summingDouble(ReportedCase::seconds)))
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByValue())
        .map(type -> String.format(Locale.ROOT, "%7.1f s  %s", type.getValue(), type.getKey()));
  }

  private Stream<String> expectedClasses() {
    return tree.filesEndingIn(".java").stream()
        .filter(this::isExpected)
        .map(file -> tree.name(file).replaceAll(".*src/test/java/|\\.java$", "").replace('/', '.'));
  }

  /** A class with test methods is expected even if Maven overlooks it because of its name. */
  private boolean isExpected(Path file) {
    String name = tree.name(file);
    String source = SourceTree.read(file);
    return name.contains("src/test/java/")
        && !name.contains("/templates/") // These run in the projects that are made from them.
        && !name.contains("/src/it/") // The stage "installed" checks that these have run.
        && !name.endsWith("/FreezeRelease.java") // A step of a release, which writes test data.
        && CONCRETE_CLASS.matcher(source).find()
        && (TEST_NAME.matcher(name).find() || TEST_METHOD.matcher(source).find())
        && (soak
            ? source.lines().map(String::strip).anyMatch(line -> line.startsWith(SOAK_TAG))
            : source.lines().noneMatch(line -> line.startsWith(SOAK_TAG)));
  }
}
