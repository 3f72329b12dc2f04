// SPDX-License-Identifier: Apache-2.0
/**
 * Finds a damaged storage engine and rebuilds it.
 *
 * <p>A running member only decides whether it may go out of service ({@link
 * io.cairn.kernel.maintenance.DamagedStorage}). The engine is replaced during the next start,
 * before consensus runs ({@link io.cairn.kernel.repair.EngineRebuild}). So a wrong state is never
 * changed in place, and the other members see a rebuild as a slow restart.
 *
 * <p>This package must never change the consensus log, or remove an engine before its replacement
 * is in use. Start reading at {@link io.cairn.kernel.repair.EngineRebuild}.
 */
@NullMarked
package io.cairn.kernel.repair;

import org.jspecify.annotations.NullMarked;
