-- SPDX-License-Identifier: Apache-2.0
-- The members that can vouch for the journal while it is in doubt, and otherwise null (J8).
ALTER TABLE head ADD witnesses bigint[];

-- PostgreSQL empties an unlogged table when it recovers from a crash, or from a copy of a running server's files.
-- This one has a row if neither has happened since the epoch began.
CREATE UNLOGGED TABLE uninterrupted (id integer PRIMARY KEY);
INSERT INTO uninterrupted SELECT id FROM head WHERE server_start = pg_postmaster_start_time();

UPDATE head SET revision = 3;
