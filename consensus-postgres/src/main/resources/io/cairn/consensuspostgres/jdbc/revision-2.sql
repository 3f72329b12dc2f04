-- SPDX-License-Identifier: Apache-2.0
ALTER TABLE head
    ADD revision            integer NOT NULL DEFAULT 2,
    ADD distrusted_snapshot bigint,
    ADD branch              bigint NOT NULL DEFAULT 0,
    -- The result of current_site when the epoch began (J7).
    ADD site                text,
    -- This replaces file_node, which is the same in a database that was created from a template.
    ADD file_path           text;

-- The site stays unknown if the journal may have been copied since its last use.
UPDATE head SET site = current_site(), file_path = pg_relation_filepath('head')
    WHERE server_start IS NULL OR (server_start, file_node) = (pg_postmaster_start_time(), pg_relation_filenode('head'));

ALTER TABLE head DROP file_node;
