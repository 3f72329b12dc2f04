-- SPDX-License-Identifier: Apache-2.0
-- The output of pg_dump for a store at schema revision 1, with a snapshot and a log. Do not update this file.
-- The store has seen: put in-snapshot 1, put deleted 2, del deleted, put in-log 3.


SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE SCHEMA cairn;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE cairn.head (
    id integer DEFAULT 1 NOT NULL,
    cluster bigint NOT NULL,
    epoch bigint NOT NULL,
    last_index bigint NOT NULL,
    term bigint NOT NULL,
    leader bigint DEFAULT 0 NOT NULL,
    start_index bigint NOT NULL,
    boundary_index bigint NOT NULL,
    segment_bytes bigint DEFAULT 0 NOT NULL,
    snapshot bigint DEFAULT 0 NOT NULL,
    snapshot_index bigint DEFAULT 0 NOT NULL,
    snapshot_chunks bigint DEFAULT 0 NOT NULL,
    snapshot_bytes bigint DEFAULT 0 NOT NULL,
    upload bigint DEFAULT 0 NOT NULL,
    segment integer DEFAULT 0 NOT NULL,
    snapshot_slot integer DEFAULT 0 NOT NULL,
    server_start timestamp with time zone,
    file_node oid
);

CREATE FUNCTION cairn.begin_epoch() RETURNS cairn.head
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    AS $$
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

CREATE FUNCTION cairn.begin_snapshot(p_id bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '2s'
    AS $$
DECLARE
    slot integer;
BEGIN
    -- This lock keeps the slots from changing. The head is locked last, so that appends do not wait for the TRUNCATE.
    LOCK TABLE snapshots;
    SELECT 1 - snapshot_slot INTO STRICT slot FROM head WHERE id = 1;
    EXECUTE format('TRUNCATE snapshots_%s', slot);
    UPDATE head SET upload = p_id WHERE id = 1;
END $$;

CREATE FUNCTION cairn.cairn_schema_version() RETURNS integer
    LANGUAGE sql
    AS $$SELECT 1$$;

CREATE FUNCTION cairn.commit_durably() RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_setting('synchronous_commit') NOT IN ('on', 'remote_apply') THEN
        PERFORM set_config('synchronous_commit', 'on', true);
    END IF;
    IF current_setting('client_min_messages') = 'error' THEN
        PERFORM set_config('client_min_messages', 'warning', true);
    END IF;
END $$;

CREATE FUNCTION cairn.complete_snapshot(p_id bigint, p_index bigint, p_chunks bigint, p_bytes bigint, p_epoch bigint) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '10s'
    AS $$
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

CREATE FUNCTION cairn.end_stalled_sessions() RETURNS void
    LANGUAGE sql
    SET search_path TO 'cairn', 'pg_temp'
    AS $$
    SELECT pg_terminate_backend(a.pid) FROM pg_stat_activity a
        WHERE a.usename = current_user AND a.datname = current_database()
            AND a.wait_event IN ('ClientRead', 'ClientWrite') AND a.xact_start < now() - interval '2 seconds'
            AND a.pid IN (SELECT l.pid FROM pg_locks l
                              WHERE l.granted AND l.relation = ANY ('{head,members,log,snapshots}'::regclass[])
                                  AND (l.mode = 'RowExclusiveLock' OR a.application_name = current_setting('application_name')));
$$;

CREATE FUNCTION cairn.exchange(p_cluster bigint, p_member bigint, p_boot bigint, p_run bigint, p_sequence bigint, p_epoch bigint, p_seen bigint, p_held bigint, p_bytes_max bigint, p_count bigint, p_if_empty boolean, p_if_term bigint, p_leader bigint, p_data bytea) RETURNS TABLE(kind integer, numbers bigint[], batch bytea)
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '2s'
    SET enable_sort TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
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

CREATE FUNCTION cairn.rotate() RETURNS void
    LANGUAGE sql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '2s'
    AS $$
    UPDATE head SET boundary_index = last_index, segment = 1 - segment, segment_bytes = 0
        WHERE id = 1 AND boundary_index = start_index AND last_index > start_index;
$$;

CREATE FUNCTION cairn.trim_log() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '100ms'
    AS $$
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

CREATE FUNCTION cairn.write_chunk(p_id bigint, p_number bigint, p_data bytea) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'cairn', 'pg_temp'
    SET lock_timeout TO '10s'
    AS $$
BEGIN
    PERFORM set_config('synchronous_commit', 'off', true);
    LOCK TABLE snapshots IN ROW EXCLUSIVE MODE;
    INSERT INTO snapshots SELECT p_id, p_number, 1 - snapshot_slot, p_data FROM head WHERE id = 1 AND upload = p_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the upload of the snapshot was aborted by another member or by a restart of the database';
    END IF;
END $$;

CREATE TABLE cairn.former_epochs (
    epoch bigint NOT NULL,
    last_index bigint NOT NULL
);

CREATE TABLE cairn.log (
    first_index bigint NOT NULL,
    last_index bigint NOT NULL,
    term bigint NOT NULL,
    segment integer NOT NULL,
    data bytea NOT NULL
)
PARTITION BY LIST (segment);

CREATE TABLE cairn.log_0 (
    first_index bigint NOT NULL,
    last_index bigint NOT NULL,
    term bigint NOT NULL,
    segment integer NOT NULL,
    data bytea NOT NULL
)
WITH (autovacuum_enabled='false');
ALTER TABLE ONLY cairn.log_0 ALTER COLUMN data SET COMPRESSION lz4;

CREATE TABLE cairn.log_1 (
    first_index bigint NOT NULL,
    last_index bigint NOT NULL,
    term bigint NOT NULL,
    segment integer NOT NULL,
    data bytea NOT NULL
)
WITH (autovacuum_enabled='false');
ALTER TABLE ONLY cairn.log_1 ALTER COLUMN data SET COMPRESSION lz4;

CREATE TABLE cairn.members (
    id bigint NOT NULL,
    cluster bigint NOT NULL,
    boot bigint DEFAULT '-1'::integer NOT NULL,
    run bigint DEFAULT 0 NOT NULL,
    sequence bigint DEFAULT 0 NOT NULL,
    held bigint DEFAULT 0 NOT NULL,
    receipt_sequence bigint DEFAULT 0 NOT NULL,
    receipt_index bigint DEFAULT 0 NOT NULL,
    receipt_term bigint DEFAULT 0 NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE cairn.snapshots (
    id bigint NOT NULL,
    number integer NOT NULL,
    slot integer NOT NULL,
    data bytea NOT NULL
)
PARTITION BY LIST (slot);

CREATE TABLE cairn.snapshots_0 (
    id bigint NOT NULL,
    number integer NOT NULL,
    slot integer NOT NULL,
    data bytea NOT NULL
)
WITH (autovacuum_enabled='false');
ALTER TABLE ONLY cairn.snapshots_0 ALTER COLUMN data SET COMPRESSION lz4;

CREATE TABLE cairn.snapshots_1 (
    id bigint NOT NULL,
    number integer NOT NULL,
    slot integer NOT NULL,
    data bytea NOT NULL
)
WITH (autovacuum_enabled='false');
ALTER TABLE ONLY cairn.snapshots_1 ALTER COLUMN data SET COMPRESSION lz4;

ALTER TABLE ONLY cairn.log ATTACH PARTITION cairn.log_0 FOR VALUES IN (0);

ALTER TABLE ONLY cairn.log ATTACH PARTITION cairn.log_1 FOR VALUES IN (1);

ALTER TABLE ONLY cairn.snapshots ATTACH PARTITION cairn.snapshots_0 FOR VALUES IN (0);

ALTER TABLE ONLY cairn.snapshots ATTACH PARTITION cairn.snapshots_1 FOR VALUES IN (1);

COPY cairn.former_epochs (epoch, last_index) FROM stdin;
1759460765724203009	6
\.

COPY cairn.head (id, cluster, epoch, last_index, term, leader, start_index, boundary_index, segment_bytes, snapshot, snapshot_index, snapshot_chunks, snapshot_bytes, upload, segment, snapshot_slot, server_start, file_node) FROM stdin;
1	-7546239659400855529	1471296355332616193	10	3	6830073974649013285	6	6	470	-8354333424654768219	6	1	424	0	0	1	2026-12-28 08:45:18.974898+00	16465
\.

COPY cairn.log_0 (first_index, last_index, term, segment, data) FROM stdin;
7	7	3	0	\\x000000000045727635
8	8	3	0	\\x0000000040a2060a088180fe9cbdd7e89244aa513008a588e1c4fb82d3e45e121b0a01611216687474703a2f2f3132372e302e302e313a33313339351a05332e372e31200327b5bc72
9	9	3	0	\\x00000000182a090a0764656c65746564a2060a088280fe9cbdd7e892441ad084b0
10	10	3	0	\\x000000001a220b0a06696e2d6c6f67120133a2060a088380fe9cbdd7e89244896eef3f
\.

COPY cairn.log_1 (first_index, last_index, term, segment, data) FROM stdin;
\.

COPY cairn.members (id, cluster, boot, run, sequence, held, receipt_sequence, receipt_index, receipt_term, seen_at) FROM stdin;
6830073974649013285	-7546239659400855529	2	3045403465078581484	28	10	25	10	3	2026-12-28 08:45:41.23249+00
\.

COPY cairn.snapshots_0 (id, number, slot, data) FROM stdin;
\.

COPY cairn.snapshots_1 (id, number, slot, data) FROM stdin;
-8354333424654768219	0	1	\\x000000001a01019780cafbaee097a39701a588e1c4fb82d3e45e003a8e75a7000000003e02ffffffffffffffffff01030400160a0b696e2d736e617073686f741002180220012a01310200120a0764656c657465641003180320012a01324f7fcd3b000000000c04066c6561736573d76a9cf9000000000a040461757468d38c5a4c000000006d04076d656d6265727309615ec94c17b89844250900000003332e372e31096d5ec94c17b8984425330a01611216687474703a2f2f3132372e302e302e313a33313331361a16687474703a2f2f3132372e302e302e313a33313339350776657273696f6e05332e372e3071745bb4000000000c0406616c61726d732f8aed73000000007304046d6574610d6170706c6965642d696e6465780800000000000000060c6170706c6965642d7465726d08000000000000000210636f6d70616374696f6e2d666c6f6f7208ffffffffffffffff06666f726d6174080000000000000001087265766973696f6e0800000000000000035024e4dd000000002205060203ffffffffffffffffff01ffffffffffffffffff0102abcfbc9906456e998b053ce5c8
\.

ALTER TABLE ONLY cairn.former_epochs
    ADD CONSTRAINT former_epochs_pkey PRIMARY KEY (epoch);

ALTER TABLE ONLY cairn.head
    ADD CONSTRAINT head_pkey PRIMARY KEY (id);

ALTER TABLE ONLY cairn.members
    ADD CONSTRAINT members_pkey PRIMARY KEY (id);

CREATE INDEX log_last_index_idx ON ONLY cairn.log USING btree (last_index);

CREATE INDEX log_0_last_index_idx ON cairn.log_0 USING btree (last_index);

CREATE INDEX log_1_last_index_idx ON cairn.log_1 USING btree (last_index);

CREATE INDEX snapshots_id_number_idx ON ONLY cairn.snapshots USING btree (id, number);

CREATE INDEX snapshots_0_id_number_idx ON cairn.snapshots_0 USING btree (id, number);

CREATE INDEX snapshots_1_id_number_idx ON cairn.snapshots_1 USING btree (id, number);

ALTER INDEX cairn.log_last_index_idx ATTACH PARTITION cairn.log_0_last_index_idx;

ALTER INDEX cairn.log_last_index_idx ATTACH PARTITION cairn.log_1_last_index_idx;

ALTER INDEX cairn.snapshots_id_number_idx ATTACH PARTITION cairn.snapshots_0_id_number_idx;

ALTER INDEX cairn.snapshots_id_number_idx ATTACH PARTITION cairn.snapshots_1_id_number_idx;
