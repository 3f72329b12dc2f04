// SPDX-License-Identifier: Apache-2.0
/** Checks that the checkers distinguish correct histories from incorrect ones. */
@NullMarked
package io.cairn.simulator.check;

import org.jspecify.annotations.NullMarked;
