// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.conformancetests.report.Given;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Gives each test a {@link Client}, skips the tests that must not run on this cluster, and explains
 * the failures of tests.
 */
final class ClientExtension
    implements ParameterResolver, ExecutionCondition, TestExecutionExceptionHandler {
  private static final RuleExplainer EXPLAINER = new RuleExplainer(ProtocolExamination.catalogue());

  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(ClientExtension.class);

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable thrown)
      throws Throwable {
    EXPLAINER.handleTestExecutionException(test, thrown);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Client.class
        || parameter.getParameter().getType() == RunContext.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getParameter().getType() == RunContext.class) {
      return members(context).circumstances();
    }
    Client client = members(context).client();
    context
        .getStore(NAMESPACE)
        .put(Client.class, client); // JUnit closes the client after the test.
    return client;
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      return ConditionEvaluationResult.enabled("a class");
    }
    Members members = members(context);
    if (members.circumstances().shared() && needsWholeStore(context)) {
      return ConditionEvaluationResult.disabled("it needs exclusive use of the store");
    }
    String rule =
        AnnotationSupport.findAnnotation(context.getTestMethod(), TestsRule.class)
            .map(named -> named.value()[0])
            .orElseThrow(() -> new IllegalStateException("a test without a rule: " + context));
    if (!members.circumstances().wants(rule)) {
      return ConditionEvaluationResult.disabled("it is not among the selected rules");
    }
    Class<?> suite = context.getRequiredTestClass();
    if (suite == AuthRules.class && members.authenticates()) {
      return ConditionEvaluationResult.disabled("it needs a server with authentication disabled");
    }
    if (suite == PermissionRules.class && !members.authenticates()) {
      return ConditionEvaluationResult.disabled("it needs a server with authentication enabled");
    }
    return Differences.whatEndsTheServer(rule, members.version())
        .map(ConditionEvaluationResult::disabled)
        .orElseGet(() -> ConditionEvaluationResult.enabled("selected"));
  }

  private static boolean needsWholeStore(ExtensionContext context) {
    Optional<ExclusiveStore> onClass =
        AnnotationSupport.findAnnotation(context.getTestClass(), ExclusiveStore.class);
    return onClass.isPresent()
        || AnnotationSupport.findAnnotation(context.getTestMethod(), ExclusiveStore.class)
            .isPresent();
  }

  private static Members members(ExtensionContext context) {
    return Given.find(context, Members.class)
        .orElseThrow(
            () -> new IllegalStateException("rules of the protocol are run by the protocol kit"));
  }
}
