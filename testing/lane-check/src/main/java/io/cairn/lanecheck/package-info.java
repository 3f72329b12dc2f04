// SPDX-License-Identifier: Apache-2.0
/**
 * Checks {@code OnLane} in the tests of each module that depends on this one. The checks are added
 * to classes as a test's JVM loads them, so a server has none.
 */
@NullMarked
package io.cairn.lanecheck;

import org.jspecify.annotations.NullMarked;
