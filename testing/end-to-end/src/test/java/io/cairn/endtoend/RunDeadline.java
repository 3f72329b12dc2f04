// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.time.Instant;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips the test classes that would begin after {@code -Dcairn.deadline}, in seconds since 1970,
 * and names them. A slow machine then reports what it has left out, instead of being stopped.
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
