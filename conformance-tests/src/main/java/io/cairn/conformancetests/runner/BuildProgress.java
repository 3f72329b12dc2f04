// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.runner;

import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.report.Remark;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Shows the progress and the caveats of the storage kit in a build, which otherwise prints nothing
 * for minutes. JUnit finds this class as a service. The command has its own listener instead.
 */
public final class BuildProgress implements TestExecutionListener {
  private static final long LONG_TEST_SECONDS = 5;

  private final Consumer<String> out;
  private final Map<String, Long> startNanos = new HashMap<>();
  private final Set<String> warnings = new HashSet<>();

  /** Called by JUnit. */
  public BuildProgress() {
    // Maven replaces the stream while tests run.
    this(line -> System.out.println(line));
  }

  BuildProgress(Consumer<String> out) {
    this.out = out;
  }

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    Optional<Class<?>> type =
        test.getSource().orElse(null) instanceof ClassSource source
            ? Optional.of(source.getJavaClass())
            : Optional.empty();
    if (type.filter(StorageConformance.class::isAssignableFrom).isPresent()) {
      warnings.clear();
    } else if (test.getParentId().filter(startNanos::containsKey).isEmpty()) {
      return;
    }
    startNanos.put(test.getUniqueId(), System.nanoTime());
    if (type.isPresent()) {
      print(test.getDisplayName());
    }
  }

  @Override
  public synchronized void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
    entry
        .getKeyValuePairs()
        .forEach((key, text) -> {
          if (startNanos.containsKey(test.getUniqueId())
              && Remark.isWarning(key)
              && warnings.add(text)) {
            print("  " + key + ": " + text);
          }
        });
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Long start = startNanos.remove(test.getUniqueId());
    if (start == null || !test.isTest()) {
      return;
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      print("  " + test.getLegacyReportingName() + " has failed");
    } else if (seconds >= LONG_TEST_SECONDS) {
      print("  " + test.getLegacyReportingName() + " took " + seconds + " s");
    }
  }

  private void print(String line) {
    out.accept("[storage kit] " + line);
  }
}
