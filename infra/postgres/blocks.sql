-- The tables that make the database a disk for the blocks of files. They have no schema version: older releases ignore them, so a store can be rolled back.
--
--   ostore schema apply --postgres "Host=…;Database=…"          or          psql -v ON_ERROR_STOP=1 -f blocks.sql DATABASE
--
-- Running it again changes nothing.
BEGIN;

-- Concurrent runs take turns.
SELECT pg_advisory_xact_lock(7310586231046820);

-- At most one row, which the first silo that uses the disk inserts.
CREATE TABLE IF NOT EXISTS orleansstore.block_disk (
    only_row       boolean     PRIMARY KEY DEFAULT true CHECK (only_row),
    store_id       text        NOT NULL,
    disk_id        bigint      NOT NULL CHECK (disk_id <> 0),
    used_bytes     bigint      NOT NULL DEFAULT 0,       -- the length of all frames
    busy_until     timestamptz NOT NULL DEFAULT now(),   -- when the writes so far would end at the permitted rate; the silos pace themselves by it
    scrub_position bytea       NOT NULL DEFAULT ''
);

-- One row for each frame of each copy of a block. A frame has at most 64 KiB of a file, and its own checksum.
CREATE TABLE IF NOT EXISTS orleansstore.block_chunk (
    keyspace    bigint  NOT NULL,
    copy        bytea   NOT NULL,     -- the content id (16 bytes), the random bits of the copy id (8) and its deadline (8), big-endian
    frame       integer NOT NULL,
    aside_since bigint,               -- Unix milliseconds at which the sweep set the copy aside; null while it is in place
    data        bytea   NOT NULL,
    PRIMARY KEY (keyspace, copy, frame)
);

-- Frames are already compressed or encrypted.
ALTER TABLE orleansstore.block_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

GRANT SELECT, INSERT, UPDATE ON orleansstore.block_disk TO orleansstore_runtime;
GRANT SELECT, INSERT, UPDATE, DELETE ON orleansstore.block_chunk TO orleansstore_runtime;

COMMIT;
