// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.conformancetests.report.Demand;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * States the rule that the annotated test checks. This annotation is for rules that have only one
 * test.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface RuleText {
  /** The rule in one sentence. */
  String value();

  /** Whether the rule is a MUST, a SHOULD or a MAY. */
  Demand demand() default Demand.MUST;
}
