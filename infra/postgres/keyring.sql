-- The table for encryption at rest. It has no schema version: it stays empty until a silo starts with a master key, and older releases ignore it.
--
--   ostore schema apply --postgres "Host=…;Database=…"          or          psql -v ON_ERROR_STOP=1 -f keyring.sql DATABASE
--
-- Running it again changes nothing.
BEGIN;

-- Two that apply at the same time take turns.
SELECT pg_advisory_xact_lock(7310586231046820);

-- At most one row. Without it, the encrypted rows of the other tables cannot be read.
CREATE TABLE IF NOT EXISTS orleansstore.keyring (
    only_row    boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    data        bytea   NOT NULL,     -- the data keys, encrypted with the master key, with a checksum
    current_key bigint  NOT NULL      -- the fingerprint of the newest data key; a write with any other key changes nothing
);

GRANT SELECT, INSERT, UPDATE ON orleansstore.keyring TO orleansstore_runtime;

COMMIT;
