// SPDX-License-Identifier: Apache-2.0
/** Checks that the simulated environment is exactly as weak and as strong as its contracts. */
@NullMarked
package io.cairn.simulator.environment;

import org.jspecify.annotations.NullMarked;
