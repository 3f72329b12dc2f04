// SPDX-License-Identifier: Apache-2.0
/** Tests of complete simulator runs: seeded runs, regression schedules, and determinism. */
@NullMarked
package io.cairn.simulator.run;

import org.jspecify.annotations.NullMarked;
