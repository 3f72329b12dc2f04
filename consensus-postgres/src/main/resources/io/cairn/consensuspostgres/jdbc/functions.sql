-- SPDX-License-Identifier: Apache-2.0
-- The functions of a journal. Each new revision replaces all of them, and they must accept the calls of older releases.
-- The rules J1 to J8 are those of the package io.cairn.consensuspostgres.journal.
--
-- Locks are taken in this order: a member's row, the snapshot tables, the head, the log.
--
-- No function stores the name of its schema, or a renamed copy would work on the original's tables. The functions that members
-- call derive their search path from the parameter "own" instead. Its default refers to a table by OID, which follows a rename.

DO $$
DECLARE
    former regprocedure;
BEGIN
    FOR former IN SELECT oid FROM pg_proc WHERE pronamespace = current_schema()::regnamespace AND proname IN (
        'begin_epoch', 'begin_snapshot', 'commit_durably', 'complete_snapshot', 'current_site', 'distrust_snapshot',
        'end_stalled_sessions', 'exchange', 'is_running', 'require_no_dump', 'rotate', 'trim_log', 'write_chunk')
    LOOP
        EXECUTE format('DROP FUNCTION %s', former);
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
    p_count bigint, p_if_empty boolean, p_if_term bigint, p_leader bigint, p_data bytea,
    p_waiting boolean DEFAULT false, own regclass DEFAULT 'head')
RETURNS TABLE (kind integer, numbers bigint[], batch bytea)
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '2s' SET enable_sort = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    h record;
    m record;
    b record;
    is_known_process boolean;
    verdict integer := 0;
    epoch_end bigint := 0; -- A member without an epoch must have seen nothing.
    read_through bigint;
    room bigint := p_bytes_max;
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    PERFORM commit_durably();

    -- This write makes the commit a proof (J2). It waits for an earlier exchange that is running, and fences the others (J4).
    UPDATE members SET sequence = p_sequence, held = p_held, seen_at = now()
        WHERE id = p_member AND cluster = p_cluster AND boot = p_boot AND run = p_run AND sequence < p_sequence
        RETURNING * INTO m;
    is_known_process := FOUND;
    IF NOT is_known_process THEN
        -- Naming the key makes this fail while a dump is being loaded, because the key is created last.
        INSERT INTO members (id, cluster) SELECT p_member, cluster FROM head WHERE id = 1 AND cluster = p_cluster
            ON CONFLICT (id) DO NOTHING;
        IF NOT is_running(p_member, p_boot) THEN
            -- A new process writes too, but it takes the row over only if it is accepted.
            UPDATE members SET held = held
                WHERE id = p_member AND cluster = p_cluster AND (boot < p_boot OR (boot = p_boot AND run = p_run AND sequence < p_sequence))
                RETURNING * INTO m;
        END IF;
    END IF;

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
        IF (h.server_start, h.file_path) IS DISTINCT FROM (pg_postmaster_start_time(), pg_relation_filepath('head')) THEN
            SELECT * INTO h FROM begin_epoch(is_known_process AND p_epoch = h.epoch AND p_seen <= h.last_index);
        END IF;
        IF p_epoch = h.epoch THEN
            epoch_end := h.last_index;
        ELSIF p_epoch <> 0 THEN
            epoch_end := coalesce((SELECT e.last_index FROM former_epochs e WHERE e.epoch = p_epoch), -1);
        END IF;
        IF p_seen > epoch_end THEN
            verdict := 2;
            -- The loss is proven, unless the member comes from a copy, whose epochs are unknown here (J8).
            IF p_epoch <> 0 AND epoch_end >= 0 THEN
                UPDATE head SET witnesses = '{}' WHERE id = 1;
            END IF;
        ELSIF NOT is_known_process THEN
            UPDATE members
                SET boot = p_boot, run = p_run, sequence = p_sequence, held = p_held, seen_at = now(),
                    receipt_sequence = CASE boot WHEN p_boot THEN receipt_sequence ELSE 0 END
                WHERE id = p_member
                RETURNING * INTO m;
        END IF;
    END IF;

    IF p_waiting AND h.witnesses IS NULL THEN
        p_count := 0; -- Another member has ended the doubt.
    END IF;
    IF verdict = 0 AND h.witnesses IS NOT NULL AND (NOT p_waiting OR p_count > 0 OR (p_epoch <> 0 AND p_member = ANY (h.witnesses))) THEN
        UPDATE head SET witnesses = NULL WHERE id = 1 RETURNING * INTO h;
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
        coalesce(m.receipt_sequence, 0), coalesce(m.receipt_index, 0), coalesce(m.receipt_term, 0),
        h.branch, (h.snapshot IS NOT DISTINCT FROM h.distrusted_snapshot)::integer, (h.witnesses IS NOT NULL)::integer];
    RETURN NEXT;
    IF verdict <> 0 THEN
        RETURN;
    END IF;

    RETURN QUERY SELECT 1, ARRAY[id, run # sequence, held, run], NULL::bytea FROM members
        WHERE boot >= 0 AND seen_at > now() - interval '1 minute' ORDER BY id;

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

-- Whether a process of the member from before the given start still makes exchanges. The caller then runs on a copy of that
-- process's data directory. One further exchange proves nothing, because it may have been in flight when the process exited.
CREATE FUNCTION is_running(p_member bigint, p_boot bigint) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    m members;
BEGIN
    SELECT * INTO m FROM members WHERE id = p_member AND boot BETWEEN 0 AND p_boot - 1 AND seen_at > now() - interval '1 second';
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    PERFORM pg_sleep_until(least(m.seen_at, now()) + interval '1 second');
    RETURN EXISTS (SELECT FROM members WHERE id = p_member AND run = m.run AND sequence > m.sequence + 1);
END $$;

-- Identifies where the journal is. A restart of the server keeps the result. A fail-over or a copy changes it.
CREATE FUNCTION current_site() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    site text := concat_ws(' ', inet_server_addr(), inet_server_port(),
        (SELECT oid FROM pg_database WHERE datname = current_database()), 'head'::regclass::oid);
BEGIN
    -- The name of a WAL file begins with the server's timeline.
    RETURN concat_ws(' ', site, (pg_control_system()).system_identifier, left(pg_walfile_name(pg_current_wal_lsn()), 8));
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state OR undefined_function THEN
    RETURN site; -- A managed service may withhold these functions.
END $$;

-- Ends the epoch at the head, unless another transaction has just done that (J5). Returns the head.
-- A promoted standby and a clone look the same. They differ in whether a running member has followed the journal there (J7).
CREATE FUNCTION begin_epoch(p_followed boolean) RETURNS head LANGUAGE plpgsql AS $$
DECLARE
    h head;
    -- The part of a site that identifies the data: the database, the table, the system and its timeline.
    data_part CONSTANT text := '(?:[^ ]+ ){3}[^ ]+$';
    is_restarted boolean;
BEGIN
    SELECT * INTO STRICT h FROM head WHERE id = 1 FOR UPDATE;
    IF (h.server_start, h.file_path) IS DISTINCT FROM (pg_postmaster_start_time(), pg_relation_filepath('head')) THEN
        -- A dump that began during trim_log has the earlier head, but not the closed segment.
        IF h.boundary_index <= h.snapshot_index AND NOT EXISTS (SELECT FROM log WHERE last_index <= h.boundary_index) THEN
            h.start_index := h.boundary_index;
        END IF;
        IF NOT p_followed AND h.site IS DISTINCT FROM current_site() THEN
            h.branch := 1 + (random() * 2 ^ 62)::bigint;
        END IF;
        -- A container often has another address after a restart. So has a restored volume, but that needs crash recovery.
        is_restarted := h.site = current_site()
            OR (substring(h.site FROM data_part) = substring(current_site() FROM data_part) AND EXISTS (SELECT FROM uninterrupted));
        IF is_restarted IS NOT TRUE AND h.witnesses IS NULL AND h.last_index > 0 THEN
            -- A member that had stopped earlier would not have seen the commits that a restore has discarded.
            h.witnesses := ARRAY(SELECT id FROM members
                WHERE boot >= 0 AND seen_at >= (SELECT max(seen_at) FROM members WHERE boot >= 0) - interval '1 second');
        END IF;
        INSERT INTO uninterrupted VALUES (1) ON CONFLICT DO NOTHING;
        INSERT INTO former_epochs VALUES (h.epoch, h.last_index);
        UPDATE head
            SET epoch = 1 + (random() * 2 ^ 62)::bigint, upload = 0, start_index = h.start_index, branch = h.branch, witnesses = h.witnesses,
                site = current_site(), server_start = pg_postmaster_start_time(), file_path = pg_relation_filepath('head')
            WHERE id = 1
            RETURNING * INTO h;
    END IF;
    RETURN h;
END $$;

CREATE FUNCTION rotate(own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '2s' AS $$
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    UPDATE head SET boundary_index = last_index, segment = 1 - segment, segment_bytes = 0
        WHERE id = 1 AND boundary_index = start_index AND last_index > start_index;
END $$;

-- pg_dump takes its snapshot before it locks the tables. A table that is truncated in between is empty in the dump.
CREATE FUNCTION require_no_dump() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF has_table_privilege('pg_stat_activity', 'SELECT') THEN
        PERFORM FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'pg_dump';
        IF FOUND THEN
            RAISE EXCEPTION 'pg_dump is reading the database, so old data is kept until it has finished';
        END IF;
    END IF;
END $$;

-- The short timeout keeps exchanges from queuing behind a TRUNCATE that waits for a reader.
CREATE FUNCTION trim_log(own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '100ms' AS $$
DECLARE
    h record;
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    PERFORM require_no_dump();
    DELETE FROM members WHERE seen_at < now() - interval '7 days';
    LOCK TABLE snapshots;
    UPDATE head SET start_index = boundary_index, upload = 0
        WHERE id = 1 AND start_index < boundary_index AND boundary_index <= snapshot_index AND snapshot IS DISTINCT FROM distrusted_snapshot
        RETURNING * INTO h;
    IF FOUND THEN
        EXECUTE format('TRUNCATE log_%s, snapshots_%s', 1 - h.segment, 1 - h.snapshot_slot);
    END IF;
END $$;

CREATE FUNCTION begin_snapshot(p_id bigint, own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '2s' AS $$
DECLARE
    free_slot integer;
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    -- This lock keeps the slots from changing. The head is locked last, so that appends do not wait for the TRUNCATE.
    LOCK TABLE snapshots;
    SELECT 1 - snapshot_slot INTO STRICT free_slot FROM head WHERE id = 1;
    IF EXISTS (SELECT FROM snapshots WHERE slot = free_slot) THEN
        PERFORM require_no_dump();
    END IF;
    EXECUTE format('TRUNCATE snapshots_%s', free_slot);
    UPDATE head SET upload = p_id WHERE id = 1;
END $$;

-- The commit need not wait, because complete_snapshot counts the chunks.
CREATE FUNCTION write_chunk(p_id bigint, p_number bigint, p_data bytea, own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '10s' AS $$
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    PERFORM set_config('synchronous_commit', 'off', true);
    LOCK TABLE snapshots IN ROW EXCLUSIVE MODE;
    INSERT INTO snapshots SELECT p_id, p_number, 1 - snapshot_slot, p_data FROM head WHERE id = 1 AND upload = p_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the upload of the snapshot was aborted by another member or by a restart of the database';
    END IF;
END $$;

CREATE FUNCTION complete_snapshot(p_id bigint, p_index bigint, p_chunks bigint, p_bytes bigint, p_epoch bigint, own regclass DEFAULT 'head')
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '10s' AS $$
DECLARE
    stored bigint;
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    PERFORM commit_durably();
    LOCK TABLE snapshots IN ROW EXCLUSIVE MODE;
    SELECT count(*) INTO stored FROM snapshots WHERE id = p_id;
    UPDATE head
        SET snapshot = p_id, snapshot_index = p_index, snapshot_chunks = p_chunks, snapshot_bytes = p_bytes,
            snapshot_slot = 1 - snapshot_slot, upload = 0
        WHERE id = 1 AND upload = p_id AND stored = p_chunks AND p_index BETWEEN snapshot_index AND last_index
            AND epoch = p_epoch AND server_start = pg_postmaster_start_time() AND file_path = pg_relation_filepath('head');
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the upload of the snapshot was aborted by another member or by a restart of the database';
    END IF;
END $$;

CREATE FUNCTION distrust_snapshot(own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET lock_timeout = '2s' AS $$
BEGIN
    PERFORM set_config('search_path', split_part(own::text, '.', 1) || ', pg_temp', true);
    PERFORM commit_durably();
    UPDATE head SET upload = 0, distrusted_snapshot = nullif(snapshot, 0) WHERE id = 1;
END $$;

-- The server sends a response before it commits. A member that is paused or cut off at that moment would hold its locks
-- until TCP gives up, so the members that wait end its session. A reader is ended only if it has the same application
-- name, which spares pg_dump. Sessions belong to logins, so this function leaves a role that was set with SET ROLE.
CREATE FUNCTION end_stalled_sessions(own regclass DEFAULT 'head') RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog SET role = 'none' AS $$
BEGIN
    PERFORM pg_terminate_backend(a.pid) FROM pg_stat_activity a
        WHERE a.datname = current_database()
            AND a.wait_event IN ('ClientRead', 'ClientWrite') AND a.xact_start < now() - interval '2 seconds'
            AND a.pid IN (
                SELECT l.pid FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
                    WHERE l.granted AND c.relname IN ('head', 'members', 'log', 'snapshots')
                        AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = own)
                        AND (a.application_name = current_setting('application_name')
                            OR (a.usename = session_user AND l.mode = 'RowExclusiveLock')));
EXCEPTION WHEN insufficient_privilege THEN
    RAISE WARNING 'stalled sessions cannot be ended: %', SQLERRM;
END $$;
