// SPDX-License-Identifier: Apache-2.0
/**
 * Random migrations: the real {@code cairnutl follow} runs between two simulated clusters, and an
 * operator acts on its output alone. Start reading at {@code MigrationRun}.
 */
@NullMarked
package io.cairn.simulator.migration;

import org.jspecify.annotations.NullMarked;
