-- The table and queries that Orleans' ADO.NET storage provider needs. The grains that schedule backups keep their progress and last error in it.
--
--   ostore schema apply --postgres "Host=…;Database=…"          or          psql -v ON_ERROR_STOP=1 -f orleans-grain-state.sql DATABASE
--
-- Run it after orleans-clustering.sql. It only adds what is missing, so it also works on a database that was set up with Orleans' own scripts.
BEGIN;

-- Concurrent runs take turns.
SELECT pg_advisory_xact_lock(7310586231046820);
SELECT set_config('search_path', (SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = 'orleansquery'::regclass), true);

-- One row for each state of a grain. A cleared state keeps its row and version, and has no payload.
CREATE TABLE IF NOT EXISTS orleansstorage (
    serviceid              text        NOT NULL,
    graintypestring        text        NOT NULL,
    grainidn0              bigint      NOT NULL,
    grainidn1              bigint      NOT NULL,
    grainidextensionstring text,
    version                integer     NOT NULL,
    payloadbinary          bytea,
    modifiedon             timestamptz NOT NULL DEFAULT now()
);

-- The statements below rely on this index. A table from Orleans' own script comes with its own statements, and does not get the index.
DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM orleansquery WHERE querykey = 'WriteToStorageKey') THEN
        CREATE UNIQUE INDEX IF NOT EXISTS orleansstorage_grain
            ON orleansstorage (serviceid, graintypestring, grainidn0, grainidn1, coalesce(grainidextensionstring, ''));
    END IF;
END
$$;

-- A write or a clear returns the new version. If the caller's version is outdated, it returns null or that same version, and the provider reports a conflict.
INSERT INTO orleansquery (querykey, querytext) VALUES
('ReadFromStorageKey', $query$
    SELECT payloadbinary, version FROM orleansstorage
    WHERE (serviceid, graintypestring, grainidn0, grainidn1, coalesce(grainidextensionstring, ''))
        = (@ServiceId, @GrainTypeString, @GrainIdN0, @GrainIdN1, coalesce(@GrainIdExtensionString, ''))
$query$),

('WriteToStorageKey', $query$
    WITH written AS (
        INSERT INTO orleansstorage AS stored (serviceid, graintypestring, grainidn0, grainidn1, grainidextensionstring, version, payloadbinary)
        VALUES (@ServiceId, @GrainTypeString, @GrainIdN0, @GrainIdN1, @GrainIdExtensionString, coalesce(@GrainStateVersion, 0) + 1, @PayloadBinary)
        ON CONFLICT (serviceid, graintypestring, grainidn0, grainidn1, coalesce(grainidextensionstring, ''))
        DO UPDATE SET version = excluded.version, payloadbinary = excluded.payloadbinary, modifiedon = now() WHERE stored.version = @GrainStateVersion
        RETURNING version
    )
    SELECT (SELECT version FROM written) AS newgrainstateversion
$query$),

('ClearStorageKey', $query$
    WITH cleared AS (
        UPDATE orleansstorage SET version = version + 1, payloadbinary = NULL, modifiedon = now()
        WHERE (serviceid, graintypestring, grainidn0, grainidn1, coalesce(grainidextensionstring, ''), version)
            = (@ServiceId, @GrainTypeString, @GrainIdN0, @GrainIdN1, coalesce(@GrainIdExtensionString, ''), @GrainStateVersion)
        RETURNING version
    )
    SELECT coalesce((SELECT version FROM cleared), @GrainStateVersion) AS newgrainstateversion
$query$)
ON CONFLICT (querykey) DO NOTHING;

GRANT SELECT, INSERT, UPDATE ON orleansstorage TO orleansstore_runtime;

COMMIT;
