// SPDX-License-Identifier: Apache-2.0
/**
 * Implements the journal on a PostgreSQL database, using the JDBC driver.
 *
 * <p>The logic of the journal is in {@code functions.sql}, so that each call is one statement, one
 * transaction and one round trip. No call depends on the session, so a connection pooler in
 * transaction mode can be used. This package must never know what a batch contains. Start reading
 * at {@link io.cairn.consensuspostgres.jdbc.PostgresJournal}.
 */
@NullMarked
package io.cairn.consensuspostgres.jdbc;

import org.jspecify.annotations.NullMarked;
