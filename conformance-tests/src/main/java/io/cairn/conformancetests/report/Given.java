// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.engine.support.store.Namespace;
import org.junit.platform.engine.support.store.NamespacedHierarchicalStore;

/**
 * Passes values from the {@link Examination} to a suite's constructor. Values are matched to
 * parameters by type. The suite must be annotated with {@code @ExtendWith(Given.class)}.
 */
public final class Given implements ParameterResolver, ExecutionCondition {
  private static final String NAME = "io.cairn.conformancetests.given";

  /** Called by JUnit. */
  public Given() {}

  static void put(NamespacedHierarchicalStore<Namespace> session, Class<?> type, Object value) {
    session.put(Namespace.create(NAME), type, value);
  }

  /** Skips the tests that the command line has not selected. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return find(context, RuleListener.class)
            .filter(listener ->
                context.getTestMethod().isPresent() && !listener.wants(context.getUniqueId()))
            .isPresent()
        ? ConditionEvaluationResult.disabled(RuleListener.LEFT_OUT)
        : ConditionEvaluationResult.enabled("selected");
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return value(parameter, context) != null;
  }

  @Override
  public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return value(parameter, context);
  }

  /**
   * Returns the value of this type that was passed to {@link Examination#given}. Other JUnit
   * extensions call this method.
   */
  public static <T> Optional<T> find(ExtensionContext context, Class<T> type) {
    return Optional.ofNullable(
        context
            .getStore(StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.create(NAME))
            .get(type, type));
  }

  private static @Nullable Object value(ParameterContext parameter, ExtensionContext context) {
    return context
        .getStore(StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.create(NAME))
        .get(parameter.getParameter().getType());
  }
}
