// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a type that is confined to one lane or to one owner. */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface OnLane {
  /** The name of the lane or of the owner, for example {@code caller}. */
  String value();
}
