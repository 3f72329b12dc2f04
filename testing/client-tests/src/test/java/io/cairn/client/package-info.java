// SPDX-License-Identifier: Apache-2.0
/** Tests of the Java API, on the stores of the JUnit extension. */
@NullMarked
package io.cairn.client;

import org.jspecify.annotations.NullMarked;
