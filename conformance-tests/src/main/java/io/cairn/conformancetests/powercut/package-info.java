// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the power cuts of {@link io.cairn.conformancetests.explore.Explorer} from a program, and
 * returns a report instead of throwing.
 */
@NullMarked
package io.cairn.conformancetests.powercut;

import org.jspecify.annotations.NullMarked;
