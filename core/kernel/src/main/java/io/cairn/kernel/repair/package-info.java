// SPDX-License-Identifier: Apache-2.0
/**
 * Finds a damaged storage engine and rebuilds it.
 *
 * <p>A running member does not repair its engine; it only decides whether it may go out of service
 * ({@link io.cairn.kernel.maintenance.DamagedStorage}). The engine is replaced during the next
 * start, before consensus runs ({@link io.cairn.kernel.repair.EngineRebuild}). Damaged data is
 * therefore never modified in place. To the other members, a rebuild looks like a slow restart.
 *
 * <p>This package must never change the consensus log, or remove an engine before its replacement
 * is in use. Start reading at {@link io.cairn.kernel.repair.EngineRebuild}.
 */
@NullMarked
package io.cairn.kernel.repair;

import org.jspecify.annotations.NullMarked;
