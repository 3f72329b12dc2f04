// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestReporter;
import org.opentest4j.TestAbortedException;

/**
 * A remark that a test attaches to its result. The report shows the remark with each rule that the
 * test checks.
 */
public enum Remark {
  /**
   * The implementation lacks a capability, so the test checked the behavior that the contract
   * requires in that case.
   */
  DECLINED("declined"),
  /**
   * The test does not apply, given the implementation's capabilities. The test does not count as
   * passed.
   */
  NOT_APPLICABLE("not applicable"),
  /**
   * The test could not examine the implementation. The test does not count as passed, and the
   * verdict mentions this remark.
   */
  NOT_TRIED("not tried"),
  /**
   * The implementation gave a fault no occasion, for example because it renames no file. The test
   * counts as passed, and the verdict lists the fault as not tried.
   */
  NO_OCCASION("no occasion"),

  /**
   * The test passed but found a weakness that users must know about. The verdict mentions the
   * weakness.
   */
  CAVEAT("caveat"),
  /** The test tried only some cases, so another seed may find more. The verdict mentions this. */
  SAMPLED("sampled"),
  /** The remark describes what the test examined. */
  EXAMINED("examined");

  private final String key;

  Remark(String key) {
    this.key = key;
  }

  /** Attaches a remark of this kind to the running test. */
  public void publish(TestReporter reporter, String text) {
    reporter.publishEntry(key, text);
  }

  /**
   * Returns an exception that aborts the running test with this remark. A build shows the test as
   * skipped.
   */
  public TestAbortedException abort(String text) {
    return new Abort(this, text);
  }

  /** Whether a report entry with this key is a caveat, or names something that was not tried. */
  public static boolean isWarning(String key) {
    return Stream.of(CAVEAT, NOT_TRIED, NO_OCCASION).anyMatch(remark -> remark.key.equals(key));
  }

  static Optional<Remark> findByKey(String key) {
    return Arrays.stream(values()).filter(remark -> remark.key.equals(key)).findAny();
  }

  String note(String text) {
    return key + ": " + text;
  }

  /** Returns the distinct messages that {@code results} contain for this kind of remark. */
  List<String> textsIn(List<RuleResult> results) {
    String prefix = note("");
    return results.stream()
        .flatMap(result -> result.notes().stream())
        .filter(note -> note.startsWith(prefix))
        .map(note -> note.substring(prefix.length()))
        .distinct()
        .toList();
  }

  static final class Abort extends TestAbortedException {
    private static final long serialVersionUID = 1L;

    final Remark remark;
    final String text;

    private Abort(Remark remark, String text) {
      super(remark.note(text));
      this.remark = remark;
      this.text = text;
    }
  }
}
