// SPDX-License-Identifier: Apache-2.0
/**
 * A storage backend on SQLite: a B-tree in one file that any SQLite tool can open.
 *
 * <p>A table is a SQL table of keys and values without row ids. Commits go to SQLite's write-ahead
 * log and are not synced ({@code synchronous=NORMAL}); a barrier is one small commit that is synced
 * ({@code FULL}). Because the log is one sequence of frames with chained checksums, everything
 * before that commit is then durable too. A checkpoint first syncs the log and then copies it into
 * the database file, using a dedicated connection and thread. So a crash always leaves a prefix of
 * the commits.
 *
 * <p>There is one connection for writing, one for checkpoints, and a pool for views. Each view is a
 * read transaction for as long as it is open.
 *
 * <p>The package does not interpret the stored data, and does not expose JDBC types. Start reading
 * at {@link io.cairn.backendsqlite.SqliteEngine}.
 */
@NullMarked
package io.cairn.backendsqlite;

import org.jspecify.annotations.NullMarked;
