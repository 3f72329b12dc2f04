// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that Fray runs under many schedules. The method takes a {@link Threads}, and each
 * schedule gets a new instance of its class.
 *
 * <p>Fray runs one thread at a time, and can switch at every lock, atomic operation and volatile
 * access. A schedule fails if any thread throws, or if all threads block. A lost wake-up is
 * therefore reported as a deadlock. Fray does not switch at plain fields and reorders nothing.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@ExtendWith(RaceExtension.class)
public @interface RaceTest {
  /** The number of schedules. The property {@code cairn.races.factor} multiplies it. */
  int schedules() default 60;

  /** The lanes that the test is about. It fails if one of them never runs a task. */
  String[] lanes() default {};
}
