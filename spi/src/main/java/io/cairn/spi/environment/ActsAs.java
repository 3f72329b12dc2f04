// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method during which its thread may also enter the classes of another lane. Something must
 * keep that lane out meanwhile: a lock, or the fact that it has no tasks.
 */
@Target(ElementType.METHOD)
public @interface ActsAs {
  /** The name of the lane, or {@code any} while a member's lanes have not begun or have stopped. */
  String value();
}
