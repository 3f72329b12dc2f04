// SPDX-License-Identifier: Apache-2.0
/** Shared utilities for the simulator's tests. */
@NullMarked
package io.cairn.simulator;

import org.jspecify.annotations.NullMarked;
