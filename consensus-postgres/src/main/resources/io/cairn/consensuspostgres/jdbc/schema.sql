-- SPDX-License-Identifier: Apache-2.0
-- The tables of a journal at revision 1. Each script revision-N.sql leads to the next revision, also for a new journal.
-- All scripts run in one transaction, with the store's schema as the search path.
--
-- The log and the snapshots have two partitions each, which are used in turn and emptied by TRUNCATE. Autovacuum is off for
-- them: it would find nothing to remove, and TRUNCATE would wait for it.
--
-- While any transaction on the server stays open, the head and the members grow by a row version with each exchange. Vacuum cannot
-- shrink them afterwards, because the live rows are on the last pages. Every statement therefore finds their rows by the primary key.

-- A release refuses any version but its own. A revision keeps the version, because older releases can still use the journal.
CREATE FUNCTION cairn_schema_version() RETURNS integer LANGUAGE sql AS 'SELECT 1';

-- The only row. Its lock orders the appends (J1).
CREATE TABLE head (
    id              integer PRIMARY KEY DEFAULT 1,
    cluster         bigint NOT NULL,
    epoch           bigint NOT NULL,
    last_index      bigint NOT NULL,
    term            bigint NOT NULL,
    leader          bigint NOT NULL DEFAULT 0,
    start_index     bigint NOT NULL,
    boundary_index  bigint NOT NULL,
    segment_bytes   bigint NOT NULL DEFAULT 0,
    snapshot        bigint NOT NULL DEFAULT 0,
    snapshot_index  bigint NOT NULL DEFAULT 0,
    snapshot_chunks bigint NOT NULL DEFAULT 0,
    snapshot_bytes  bigint NOT NULL DEFAULT 0,
    upload          bigint NOT NULL DEFAULT 0,
    segment         integer NOT NULL DEFAULT 0,
    snapshot_slot   integer NOT NULL DEFAULT 0,
    -- The run of the server, and the copy of this table, in which the epoch began (J5).
    server_start    timestamptz,
    file_node       oid
);

CREATE TABLE former_epochs (
    epoch      bigint PRIMARY KEY,
    last_index bigint NOT NULL
);

CREATE TABLE members (
    id               bigint PRIMARY KEY,
    cluster          bigint NOT NULL,
    boot             bigint NOT NULL DEFAULT -1,
    run              bigint NOT NULL DEFAULT 0,
    sequence         bigint NOT NULL DEFAULT 0,
    held             bigint NOT NULL DEFAULT 0,
    receipt_sequence bigint NOT NULL DEFAULT 0,
    receipt_index    bigint NOT NULL DEFAULT 0,
    receipt_term     bigint NOT NULL DEFAULT 0,
    seen_at          timestamptz NOT NULL DEFAULT now()
) WITH (fillfactor = 50);

CREATE TABLE log (
    first_index bigint NOT NULL,
    last_index  bigint NOT NULL,
    term        bigint NOT NULL,
    segment     integer NOT NULL,
    data        bytea NOT NULL
) PARTITION BY LIST (segment);
CREATE TABLE log_0 PARTITION OF log FOR VALUES IN (0) WITH (autovacuum_enabled = false);
CREATE TABLE log_1 PARTITION OF log FOR VALUES IN (1) WITH (autovacuum_enabled = false);
CREATE INDEX ON log (last_index);

CREATE TABLE snapshots (
    id     bigint NOT NULL,
    number integer NOT NULL,
    slot   integer NOT NULL,
    data   bytea NOT NULL
) PARTITION BY LIST (slot);
CREATE TABLE snapshots_0 PARTITION OF snapshots FOR VALUES IN (0) WITH (autovacuum_enabled = false);
CREATE TABLE snapshots_1 PARTITION OF snapshots FOR VALUES IN (1) WITH (autovacuum_enabled = false);
CREATE INDEX ON snapshots (id, number);

-- LZ4 takes less time than it saves in TOAST rows and WAL. A server without LZ4 stores the data uncompressed, because its
-- default method is too slow to run while the head is locked.
DO $$
DECLARE
    has_lz4 boolean := EXISTS (SELECT FROM pg_settings WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals));
    part text;
BEGIN
    FOREACH part IN ARRAY ARRAY['log_0', 'log_1', 'snapshots_0', 'snapshots_1'] LOOP
        EXECUTE format('ALTER TABLE %I ALTER COLUMN data SET %s', part, CASE WHEN has_lz4 THEN 'COMPRESSION lz4' ELSE 'STORAGE EXTERNAL' END);
    END LOOP;
END $$;
