-- SPDX-License-Identifier: Apache-2.0
-- The journal of one store. This script runs in one transaction, with the store's schema as the search path.
-- The rules J1 to J6 are those of the package io.cairn.consensuspostgres.journal.
--
-- Locks are taken in this order: a member's row, the snapshot tables, the head, the log.
-- The log and the snapshots have two partitions each, which are used in turn and emptied by TRUNCATE. Autovacuum is off for
-- them: it would find nothing to remove, and TRUNCATE would wait for it.
--
-- While any transaction on the server stays open, the head and the members grow by a row version with each exchange. Vacuum cannot
-- shrink them afterwards, because the live rows are on the last pages. Every statement therefore finds their rows by the primary key.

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

-- Makes the commit wait for the disk and the standbys, and report a cancelled wait, whatever the session says (J2).
CREATE FUNCTION commit_durably() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('synchronous_commit') NOT IN ('on', 'remote_apply') THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    IF current_setting('client_min_messages') = 'error' THEN
        PERFORM set_config('client_min_messages', 'warning', true);
    END IF;
END $$;

-- Returns rows of three kinds: 0 is the verdict with the head and the receipt, 1 is a member, and 2 is a batch.
-- Without enable_sort = off, a plan that was cached while the log was empty would scan all of it.
-- Without plan_cache_mode, some statements would be planned again in every call.
CREATE FUNCTION exchange(
    p_cluster bigint, p_member bigint, p_boot bigint, p_run bigint, p_sequence bigint,
    p_epoch bigint, p_seen bigint, p_held bigint, p_bytes_max bigint,
    p_count bigint, p_if_empty boolean, p_if_term bigint, p_leader bigint, p_data bytea)
RETURNS TABLE (kind integer, numbers bigint[], batch bytea)
LANGUAGE plpgsql SET search_path FROM CURRENT SET lock_timeout = '2s' SET enable_sort = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    h head;
    m members;
    b log;
    verdict integer := 0;
    epoch_end bigint := 0; -- A member without an epoch must have seen nothing.
    read_through bigint;
    room bigint := p_bytes_max;
BEGIN
    PERFORM commit_durably();

    -- This write makes the commit a proof (J2). It waits for an earlier exchange that is running, and fences the others (J4).
    FOR attempt IN 1..2 LOOP
        UPDATE members
            SET boot = p_boot, run = p_run, sequence = p_sequence, held = p_held, seen_at = now(),
                receipt_sequence = CASE boot WHEN p_boot THEN receipt_sequence ELSE 0 END
            WHERE id = p_member AND cluster = p_cluster AND (boot < p_boot OR (boot = p_boot AND run = p_run AND sequence < p_sequence))
            RETURNING * INTO m;
        EXIT WHEN FOUND;
        INSERT INTO members (id, cluster) SELECT p_member, cluster FROM head WHERE id = 1 AND cluster = p_cluster ON CONFLICT DO NOTHING;
    END LOOP;

    IF p_count > 0 AND m.id IS NOT NULL THEN
        SELECT * INTO STRICT h FROM head WHERE id = 1 FOR UPDATE;
    ELSE
        SELECT * INTO STRICT h FROM head WHERE id = 1;
    END IF;

    IF h.cluster <> p_cluster THEN
        verdict := 3;
    ELSIF m.id IS NULL THEN
        verdict := 1;
    ELSE
        IF (h.server_start, h.file_node) IS DISTINCT FROM (pg_postmaster_start_time(), pg_relation_filenode('head')) THEN
            h := begin_epoch();
        END IF;
        IF p_epoch = h.epoch THEN
            epoch_end := h.last_index;
        ELSIF p_epoch <> 0 THEN
            epoch_end := coalesce((SELECT e.last_index FROM former_epochs e WHERE e.epoch = p_epoch), -1);
        END IF;
        IF p_seen > epoch_end THEN
            verdict := 2;
        END IF;
    END IF;

    read_through := h.last_index;
    IF verdict = 0 AND p_count > 0 AND (h.last_index = 0 OR NOT p_if_empty) AND p_if_term IN (0, h.term) THEN
        UPDATE head
            SET last_index = last_index + p_count,
                segment_bytes = segment_bytes + octet_length(p_data) + 80, -- with the row's header and its index entry
                term = CASE p_if_term WHEN 0 THEN term ELSE term + 1 END,
                leader = CASE p_if_term WHEN 0 THEN leader ELSE p_leader END
            WHERE id = 1
            RETURNING * INTO h;
        INSERT INTO log VALUES (read_through + 1, h.last_index, h.term, h.segment, p_data);
        UPDATE members SET receipt_sequence = p_sequence, receipt_index = read_through + 1, receipt_term = h.term
            WHERE id = p_member RETURNING * INTO m;
    END IF;

    kind := 0;
    numbers := ARRAY[verdict, h.cluster, h.epoch, h.last_index, h.term, h.leader, h.start_index, h.boundary_index,
        h.segment_bytes, h.snapshot, h.snapshot_index, h.snapshot_chunks, h.snapshot_bytes,
        coalesce(m.receipt_sequence, 0), coalesce(m.receipt_index, 0), coalesce(m.receipt_term, 0)];
    RETURN NEXT;
    IF verdict <> 0 THEN
        RETURN;
    END IF;

    RETURN QUERY SELECT 1, ARRAY[id, run # sequence, held], NULL::bytea FROM members
        WHERE seen_at > now() - interval '1 minute' ORDER BY id;

    IF room > 0 AND p_held >= h.start_index AND p_held < read_through THEN
        FOR b IN SELECT * FROM log WHERE last_index > p_held AND last_index <= read_through ORDER BY last_index LOOP
            EXIT WHEN b.first_index > p_held + 1;
            kind := 2;
            numbers := ARRAY[b.first_index, b.term];
            batch := b.data;
            RETURN NEXT;
            p_held := b.last_index;
            room := room - octet_length(b.data) - 80;
            EXIT WHEN room <= 0;
        END LOOP;
        IF room = p_bytes_max AND p_held >= (SELECT start_index FROM head WHERE id = 1) THEN
            RAISE EXCEPTION 'the log lacks the batch after index %', p_held USING ERRCODE = 'data_corrupted';
        END IF;
    END IF;
END $$;

-- Ends the epoch at the head, unless another transaction has just done that (J5). Returns the head.
CREATE FUNCTION begin_epoch() RETURNS head LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    h head;
BEGIN
    SELECT * INTO STRICT h FROM head WHERE id = 1 FOR UPDATE;
    IF (h.server_start, h.file_node) IS DISTINCT FROM (pg_postmaster_start_time(), pg_relation_filenode('head')) THEN
        INSERT INTO former_epochs VALUES (h.epoch, h.last_index);
        UPDATE head
            SET epoch = 1 + (random() * 2 ^ 62)::bigint, upload = 0,
                server_start = pg_postmaster_start_time(), file_node = pg_relation_filenode('head')
            WHERE id = 1
            RETURNING * INTO h;
    END IF;
    RETURN h;
END $$;

CREATE FUNCTION rotate() RETURNS void LANGUAGE sql SET search_path FROM CURRENT SET lock_timeout = '2s' AS $$
    UPDATE head SET boundary_index = last_index, segment = 1 - segment, segment_bytes = 0
        WHERE id = 1 AND boundary_index = start_index AND last_index > start_index;
$$;

-- The short timeout keeps exchanges from queuing behind a TRUNCATE that waits for pg_dump.
CREATE FUNCTION trim_log() RETURNS void LANGUAGE plpgsql SET search_path FROM CURRENT SET lock_timeout = '100ms' AS $$
DECLARE
    h head;
BEGIN
    DELETE FROM members WHERE seen_at < now() - interval '7 days';
    LOCK TABLE snapshots;
    UPDATE head SET start_index = boundary_index, upload = 0
        WHERE id = 1 AND start_index < boundary_index AND boundary_index <= snapshot_index
        RETURNING * INTO h;
    IF FOUND THEN
        EXECUTE format('TRUNCATE log_%s, snapshots_%s', 1 - h.segment, 1 - h.snapshot_slot);
    END IF;
END $$;

CREATE FUNCTION begin_snapshot(p_id bigint) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT SET lock_timeout = '2s' AS $$
DECLARE
    slot integer;
BEGIN
    -- This lock keeps the slots from changing. The head is locked last, so that appends do not wait for the TRUNCATE.
    LOCK TABLE snapshots;
    SELECT 1 - snapshot_slot INTO STRICT slot FROM head WHERE id = 1;
    EXECUTE format('TRUNCATE snapshots_%s', slot);
    UPDATE head SET upload = p_id WHERE id = 1;
END $$;

-- The commit need not wait, because complete_snapshot counts the chunks.
CREATE FUNCTION write_chunk(p_id bigint, p_number bigint, p_data bytea) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT SET lock_timeout = '10s' AS $$
BEGIN
    PERFORM set_config('synchronous_commit', 'off', true);
    LOCK TABLE snapshots IN ROW EXCLUSIVE MODE;
    INSERT INTO snapshots SELECT p_id, p_number, 1 - snapshot_slot, p_data FROM head WHERE id = 1 AND upload = p_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the upload of the snapshot was aborted by another member or by a restart of the database';
    END IF;
END $$;

CREATE FUNCTION complete_snapshot(p_id bigint, p_index bigint, p_chunks bigint, p_bytes bigint, p_epoch bigint) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT SET lock_timeout = '10s' AS $$
DECLARE
    stored bigint;
BEGIN
    PERFORM commit_durably();
    LOCK TABLE snapshots IN ROW EXCLUSIVE MODE;
    SELECT count(*) INTO stored FROM snapshots WHERE id = p_id;
    UPDATE head
        SET snapshot = p_id, snapshot_index = p_index, snapshot_chunks = p_chunks, snapshot_bytes = p_bytes,
            snapshot_slot = 1 - snapshot_slot, upload = 0
        WHERE id = 1 AND upload = p_id AND stored = p_chunks AND p_index BETWEEN snapshot_index AND last_index
            AND epoch = p_epoch AND server_start = pg_postmaster_start_time() AND file_node = pg_relation_filenode('head');
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the upload of the snapshot was aborted by another member or by a restart of the database';
    END IF;
END $$;

-- The server sends a response before it commits. A member that is paused or cut off at that moment would hold its locks
-- until TCP gives up, so the members that wait end its session. A reader is ended only if it has the same application
-- name, which spares pg_dump.
CREATE FUNCTION end_stalled_sessions() RETURNS void LANGUAGE sql SET search_path FROM CURRENT AS $$
    SELECT pg_terminate_backend(a.pid) FROM pg_stat_activity a
        WHERE a.usename = current_user AND a.datname = current_database()
            AND a.wait_event IN ('ClientRead', 'ClientWrite') AND a.xact_start < now() - interval '2 seconds'
            AND a.pid IN (SELECT l.pid FROM pg_locks l
                              WHERE l.granted AND l.relation = ANY ('{head,members,log,snapshots}'::regclass[])
                                  AND (l.mode = 'RowExclusiveLock' OR a.application_name = current_setting('application_name')));
$$;
