// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of a single core. The simulator module has the scenario and randomized tests of whole
 * clusters.
 */
@NullMarked
package io.cairn.consensusraft.core;

import org.jspecify.annotations.NullMarked;
