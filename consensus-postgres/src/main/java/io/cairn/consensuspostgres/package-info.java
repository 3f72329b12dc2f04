// SPDX-License-Identifier: Apache-2.0
/**
 * Consensus based on PostgreSQL: the database orders and keeps the log, and members act as caches.
 *
 * <p>This package holds the plugin. {@code engine} is the logic, {@code jdbc} is the database side,
 * and {@code journal} is the contract between them. The module must never look inside a command.
 */
@NullMarked
package io.cairn.consensuspostgres;

import org.jspecify.annotations.NullMarked;
