// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the rules of the {@link Catalogue} that a test examines.
 *
 * <p>On a class, the annotation applies to every test, including those of nested classes. On a
 * method, it overrides the annotation of the class. Whether a rule is a MUST, a SHOULD or a MAY is
 * defined in the catalogue.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface TestsRule {
  /** The IDs of the rules in the catalogue; usually one. */
  String[] value();
}
