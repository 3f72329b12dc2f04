// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import io.cairn.conformancetests.internal.Thrown;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

/**
 * Prefixes the message of a failed test with the broken rule and its hint, if it has one. The
 * actual and expected values follow. The explanation is therefore visible even without a report,
 * for example in an IDE or a build log.
 */
public final class RuleExplainer implements TestExecutionExceptionHandler {
  /** A chain of causes may be circular. */
  private static final int CAUSES_MAX = 4;

  private final Catalogue catalogue;

  /** Creates an explainer that looks up rules in {@code catalogue}. */
  public RuleExplainer(Catalogue catalogue) {
    this.catalogue = catalogue;
  }

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable thrown)
      throws Throwable {
    List<Rule> broken =
        thrown instanceof BrokenRule own
            ? catalogue.findRule(own.rule()).stream().toList()
            : rules(test);
    boolean isVerdict = thrown instanceof AssertionError || thrown instanceof Exception;
    if (broken.isEmpty() || !isVerdict || thrown instanceof TestAbortedException) {
      throw thrown;
    }
    StringBuilder message = new StringBuilder();
    for (Rule rule : broken) {
      message.append(rule.id()).append(": ").append(rule.sentence()).append('\n');
      if (!rule.mistake().isEmpty()) {
        message.append("likely cause: ").append(rule.mistake()).append('\n');
      }
    }
    if (String.valueOf(thrown.getMessage()).startsWith(message.toString())) {
      throw thrown; // A suite that is nested in another has two explainers.
    }
    if (Thrown.isForeignAssertion(thrown)) {
      message.append(Thrown.describe(thrown));
    } else if (thrown instanceof AssertionError) {
      message.append(thrown.getMessage());
    } else {
      message.append(thrown);
      Stream.iterate(thrown.getCause(), Objects::nonNull, Throwable::getCause)
          .limit(CAUSES_MAX)
          .forEach(cause -> message.append("\ncaused by: ").append(cause));
    }
    if (thrown instanceof BrokenRule own) {
      throw new BrokenRule(own.rule(), message.toString(), own.getCause());
    }
    throw thrown instanceof AssertionFailedError failed && failed.isExpectedDefined()
        ? new AssertionFailedError(
            message.toString(), failed.getExpected(), failed.getActual(), thrown)
        : new AssertionFailedError(message.toString(), thrown);
  }

  /** Returns the rules listed in the nearest enclosing {@link TestsRule} annotation. */
  private List<Rule> rules(ExtensionContext test) {
    Optional<ExtensionContext> at = Optional.of(test);
    while (at.isPresent()) {
      Optional<TestsRule> named =
          AnnotationSupport.findAnnotation(at.get().getElement(), TestsRule.class);
      if (named.isPresent()) {
        return Stream.of(named.get().value())
            .flatMap(id -> catalogue.findRule(id).stream())
            .toList();
      }
      at = at.get().getParent();
    }
    return List.of();
  }
}
