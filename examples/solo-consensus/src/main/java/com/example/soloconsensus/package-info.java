// SPDX-License-Identifier: Apache-2.0
/**
 * A consensus engine for a cluster of one member. An entry is committed once it is synced to the
 * member's log file.
 *
 * <p>The engine follows the rules of {@code io.cairn.spi.consensus} in the simplest way. It never
 * truncates its log, so the file grows without bound. Start with {@link
 * com.example.soloconsensus.SoloConsensus}.
 */
@NullMarked
package com.example.soloconsensus;

import org.jspecify.annotations.NullMarked;
