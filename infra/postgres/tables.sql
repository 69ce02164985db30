-- The sorted tables of buckets that are larger than memory. There is no schema version: nothing is written here until the upgrade is finalized, and older
-- releases ignore these tables. Silos look for them when they start, and otherwise keep all records in memory.
--
--   ostore schema apply --postgres "Host=…;Database=…"          or          psql -v ON_ERROR_STOP=1 -f tables.sql DATABASE
--
-- Running it again changes nothing.
BEGIN;

-- Two that apply at the same time take turns.
SELECT pg_advisory_xact_lock(7310586231046820);

CREATE TABLE IF NOT EXISTS orleansstore.sorted_table (
    bucket     bigint NOT NULL,
    number     bigint NOT NULL,       -- the writer epoch in the upper 32 bits, and a counter in the lower ones
    from_mark  bigint NOT NULL,
    to_mark    bigint NOT NULL,
    size_bytes bigint,                -- null while the table is being written or deleted
    PRIMARY KEY (bucket, number)
);

CREATE TABLE IF NOT EXISTS orleansstore.sorted_table_chunk (
    bucket bigint  NOT NULL,
    number bigint  NOT NULL,
    chunk  integer NOT NULL,          -- from 0; all but the last hold 65,536 bytes of the table
    key_id bigint  NOT NULL,          -- the data key; 0 for plaintext
    data   bytea   NOT NULL,
    PRIMARY KEY (bucket, number, chunk),
    FOREIGN KEY (bucket, number) REFERENCES orleansstore.sorted_table ON DELETE CASCADE
) WITH (autovacuum_vacuum_scale_factor = 0.05);

-- Without compression, the server reads only the pages of a requested substring.
ALTER TABLE orleansstore.sorted_table_chunk ALTER COLUMN data SET STORAGE EXTERNAL;

GRANT SELECT, INSERT, UPDATE, DELETE ON orleansstore.sorted_table, orleansstore.sorted_table_chunk TO orleansstore_runtime;

COMMIT;
