// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks tests that need exclusive use of the store: they compact it, raise alarms, write outside
 * their own key prefix, or count revisions. They are skipped on a shared store.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
@interface ExclusiveStore {}
