// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.time.Instant;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips and lists the test classes that would start after {@code -Dcairn.deadline}, given in Unix
 * seconds. On a slow machine, the build then reports the skipped tests instead of being killed.
 */
public final class RunDeadline implements ExecutionCondition {
  @Override
  @SuppressWarnings("SystemOut") // Maven does not print why a test is skipped.
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    long deadline = Long.getLong("cairn.deadline", Long.MAX_VALUE);
    if (context.getTestMethod().isPresent() || Instant.now().getEpochSecond() < deadline) {
      return ConditionEvaluationResult.enabled("there is time left");
    }
    System.err.println("== NOT RUN, because the time is over: " + context.getDisplayName());
    return ConditionEvaluationResult.disabled("the time is over");
  }
}
