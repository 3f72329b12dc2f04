// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the content of one engine into another, table by table, while there is no writer.
 *
 * <p>All backends hold the same tables with the same content, so nothing is converted: two engines
 * are equal if they have the same keys and values. This package does not know backends or
 * directories; {@link io.cairn.kernel.directory.EngineSwap} handles the directory. Start reading at
 * {@link io.cairn.restore.migration.EngineCopy}.
 */
@NullMarked
package io.cairn.restore.migration;

import org.jspecify.annotations.NullMarked;
