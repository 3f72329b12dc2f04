// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type that is confined to one lane or to one owner. A method's annotation replaces that of
 * its class. Cairn's tests fail if another lane enters such a class.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface OnLane {
  /**
   * The name of the lane. {@code caller} and {@code owner} mean one thread at a time, which the
   * user of the object ensures. {@code any} marks a method that is thread-safe.
   */
  String value();
}
