// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Combines test results into one outcome per rule.
 *
 * <p>A test counts toward the rules listed in the nearest enclosing {@link TestsRule} annotation. A
 * test can attach a {@link Remark} to its result.
 */
final class RuleListener implements TestExecutionListener {
  /** The prefix of the note about a skipped test. */
  static final String SKIPPED = "skipped: ";

  static final String LEFT_OUT = "because of --rule or --fail-fast";

  private static final long SILENCE_NANOS_MAX = 15_000_000_000L;
  private static final int MESSAGE_LINES_MAX = 14;
  private static final int LINE_CHARACTERS_MAX = 300;
  private static final int TRACE_CHARACTERS_MAX = 20_000;

  /** The results of one rule so far. */
  private static final class Tally {
    private int tests;
    private final Set<Remark> remarks = EnumSet.noneOf(Remark.class);
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<Failure> failures = new ArrayList<>();
  }

  private final Catalogue catalogue;
  private final Map<String, String> explained;
  private final Consumer<String> progress;
  private final Consumer<String> steps;
  private final Map<String, Tally> tallies = new LinkedHashMap<>();
  private final List<Failure> strays = new ArrayList<>();
  private final Set<String> uncounted = new HashSet<>();
  private final Set<TestIdentifier> finished = new HashSet<>();
  private @Nullable TestPlan plan;
  private int classesStarted;
  private long shownAt = System.nanoTime();
  private final Selection selection = Selection.ofThisRun();

  RuleListener(
      Catalogue catalogue,
      Map<String, String> explained,
      Consumer<String> progress,
      Consumer<String> steps) {
    this.steps = steps;
    this.catalogue = catalogue;
    this.explained = explained;
    this.progress = progress;
    catalogue.rules().forEach(rule -> tallies.put(rule.id(), new Tally()));
  }

  @Override
  public synchronized void testPlanExecutionStarted(TestPlan started) {
    plan = started;
  }

  @Override
  public synchronized void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
    entry
        .getKeyValuePairs()
        .forEach(
            (key, text) -> Remark.findByKey(key).ifPresent(remark -> remarked(test, remark, text)));
  }

  /** Whether the test with this unique id should still run. */
  synchronized boolean wants(String test) {
    if (hasStopped() || isExiting()) {
      return false;
    }
    return selection.rules().isEmpty()
        || rules(Objects.requireNonNull(plan).getTestIdentifier(UniqueId.parse(test))).stream()
            .anyMatch(selection::wants);
  }

  private boolean hasStopped() {
    return selection.failsFast()
        && results().stream()
            .anyMatch(
                each -> each.outcome() == Outcome.FAILED && each.rule().demand() == Demand.MUST);
  }

  private void remarked(TestIdentifier test, Remark remark, String text) {
    if (remark == Remark.NOT_APPLICABLE || remark == Remark.NOT_TRIED) {
      uncounted.add(test.getUniqueId());
    }
    for (Tally tally : talliesBelow(test).toList()) {
      tally.remarks.add(remark);
      tally.notes.add(remark.note(text));
    }
  }

  /** Shows the progress of the run: each test class, and single tests if they are slow. */
  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    TestPlan present = plan;
    if (present == null
        || (!isClass(test) && System.nanoTime() - shownAt < SILENCE_NANOS_MAX)
        || hasStopped()) {
      return;
    }
    shownAt = System.nanoTime();
    if (!isClass(test)) {
      steps.accept("  " + test.getDisplayName());
      return;
    }
    classesStarted++;
    steps.accept(
        "[%d/%d] %s"
            .formatted(
                classesStarted,
                present.countTestIdentifiers(RuleListener::isClass),
                test.getDisplayName()));
  }

  private static boolean isClass(TestIdentifier test) {
    return test.getSource().filter(ClassSource.class::isInstance).isPresent();
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    if (isExiting()) {
      return;
    }
    finished.add(test);
    note(test, SKIPPED + (reason.equals(LEFT_OUT) ? "" : path(test) + ": ") + reason);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (isExiting()) {
      return; // The exit removes the files and processes of the test, which is not the subject's
      // fault.
    }
    finished.add(test);
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest() && !uncounted.contains(test.getUniqueId())) {
          tallies(test).forEach(tally -> tally.tests++);
        }
      }
      case ABORTED -> {
        Optional<Throwable> thrown = result.getThrowable();
        if (thrown.orElse(null) instanceof Remark.Abort abort) {
          remarked(test, abort.remark, abort.text);
        } else {
          note(test, SKIPPED + path(test) + thrown.map(why -> ": " + why.getMessage()).orElse(""));
        }
      }
      case FAILED -> failed(test, result.getThrowable());
    }
  }

  static boolean isExiting() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return true;
    }
  }

  /** Records that the tests that have not finished never will. */
  synchronized void giveUp() {
    if (plan != null) {
      plan.getRoots().forEach(this::giveUp);
    }
  }

  private void giveUp(TestIdentifier test) {
    if (finished.contains(test)) {
      return;
    }
    if (test.getSource().filter(MethodSource.class::isInstance).isPresent()) {
      note(test, SKIPPED + "because the kit was stopped");
    } else {
      Objects.requireNonNull(plan).getChildren(test).forEach(this::giveUp);
    }
  }

  private void failed(TestIdentifier test, Optional<Throwable> thrown) {
    Failure failure =
        new Failure(
            path(test),
            thrown.map(RuleListener::message).orElse("the test failed without an exception"),
            thrown.map(RuleListener::trace).orElse(""));
    progress.accept("failed: " + failure.test());
    steps.accept(failure.message().indent(2).stripTrailing());
    List<Tally> concerned =
        thrown.orElse(null) instanceof BrokenRule own
            ? Optional.ofNullable(tallies.get(own.rule())).stream().toList()
            : tallies(test);
    for (Tally tally : concerned) {
      tally.tests++;
      tally.failures.add(failure);
    }
    if (concerned.isEmpty()) {
      strays.add(failure);
    }
    String cause = thrown.orElse(null) instanceof BrokenRule own ? own.rule() : "its set-up";
    talliesBelow(test)
        .filter(tally -> !concerned.contains(tally))
        .forEach(tally ->
            tally.notes.add(
                SKIPPED + "the rest of " + path(test) + ", because " + cause + " failed"));
  }

  private void note(TestIdentifier test, String note) {
    talliesBelow(test).forEach(tally -> tally.notes.add(note));
  }

  /** JUnit reports nothing for the tests of a class that is skipped or cannot start. */
  private Stream<Tally> talliesBelow(TestIdentifier test) {
    return Stream.concat(
            Stream.of(test), Objects.requireNonNull(plan).getDescendants(test).stream())
        .flatMap(each -> rules(each).stream())
        .distinct()
        .flatMap(id -> Stream.ofNullable(tallies.get(id)));
  }

  /**
   * Returns the tally for each rule that the test covers. Rules that are not in the catalogue are
   * omitted.
   */
  private List<Tally> tallies(TestIdentifier test) {
    List<Tally> found = new ArrayList<>();
    for (String id : rules(test)) {
      Tally tally = tallies.get(id);
      if (tally == null) {
        strays.add(
            new Failure(
                path(test), "names the rule '" + id + "', which the kit does not have", ""));
      } else {
        found.add(tally);
      }
    }
    return found;
  }

  private Set<String> rules(TestIdentifier test) {
    for (TestIdentifier each = test; each != null; each = parent(each)) {
      Optional<TestsRule> named = each.getSource().flatMap(RuleListener::named);
      if (named.isPresent()) {
        return new LinkedHashSet<>(List.of(named.get().value()));
      }
    }
    return new LinkedHashSet<>();
  }

  private static Optional<TestsRule> named(TestSource source) {
    return switch (source) {
      case MethodSource method ->
          AnnotationSupport.findAnnotation(method.getJavaMethod(), TestsRule.class);
      case ClassSource type ->
          AnnotationSupport.findAnnotation(type.getJavaClass(), TestsRule.class);
      default -> Optional.empty();
    };
  }

  private @Nullable TestIdentifier parent(TestIdentifier child) {
    TestPlan present = plan;
    return present == null ? null : present.getParent(child).orElse(null);
  }

  /** Returns a test's hierarchical name, which starts at its suite and omits the JUnit engine. */
  private String path(TestIdentifier test) {
    Deque<String> names = new ArrayDeque<>();
    for (TestIdentifier each = test; each != null; each = parent(each)) {
      if (each.getParentIdObject().isPresent()) {
        names.addFirst(each.getDisplayName());
      }
    }
    return String.join(" / ", names);
  }

  private static String message(Throwable thrown) {
    if (thrown instanceof BrokenRule) {
      return shortened(String.valueOf(thrown.getMessage()), TRACE_CHARACTERS_MAX);
    }
    return thrown
        .toString()
        .lines()
        .filter(line -> !line.isBlank())
        .limit(MESSAGE_LINES_MAX)
        .map(line -> shortened(line, LINE_CHARACTERS_MAX))
        .collect(Collectors.joining("\n"));
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return shortened(text.toString(), TRACE_CHARACTERS_MAX);
  }

  private static String shortened(String text, int max) {
    return text.length() <= max ? text : text.substring(0, max) + " ...";
  }

  /** The results, in the order of the catalogue. */
  synchronized List<RuleResult> results() {
    return catalogue.rules().stream().map(this::result).toList();
  }

  synchronized List<Failure> strays() {
    return List.copyOf(strays);
  }

  private RuleResult result(Rule rule) {
    Tally tally = tallies.get(rule.id());
    if (tally == null) {
      throw new IllegalStateException("rule '" + rule.id() + "' was not counted");
    }
    List<String> notes = new ArrayList<>(tally.notes);
    String why = explained.get(rule.id());
    if (why != null) {
      notes.add(tally.failures.isEmpty() ? "declared as a difference, but passed: " + why : why);
    }
    return new RuleResult(rule, outcome(tally, why != null), tally.tests, notes, tally.failures);
  }

  private static Outcome outcome(Tally tally, boolean explained) {
    if (!tally.failures.isEmpty()) {
      return explained ? Outcome.EXPLAINED : Outcome.FAILED;
    }
    if (tally.remarks.contains(Remark.NOT_TRIED)
        || tally.notes.stream().anyMatch(note -> note.startsWith(SKIPPED))) {
      return Outcome.NOT_TESTED;
    }
    if (tally.tests == 0) {
      return tally.remarks.contains(Remark.NOT_APPLICABLE)
          ? Outcome.NOT_APPLICABLE
          : Outcome.NOT_TESTED;
    }
    return tally.remarks.contains(Remark.DECLINED) ? Outcome.DECLINED : Outcome.PASSED;
  }
}
