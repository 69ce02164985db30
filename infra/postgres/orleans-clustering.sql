-- The tables and queries that Orleans' ADO.NET clustering provider needs, for several silos per datacenter (--clustering postgres).
--
--   ostore schema apply --postgres "Host=…;Database=…"          or          psql -v ON_ERROR_STOP=1 -f orleans-clustering.sql DATABASE
--
-- The script only adds what is missing. It can run again, and it can run on a database that was set up with Orleans' own scripts.
-- It has no version number, because the store's data do not depend on it.
BEGIN;

-- Concurrent runs take turns.
SELECT pg_advisory_xact_lock(7310586231046820);

-- The provider reads the table OrleansQuery through the search path. Use the schema that already has this table, or else "public".
DO $$
DECLARE
    target text := coalesce((SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('orleansquery')), 'public');
BEGIN
    PERFORM set_config('search_path', target, true);
    IF NOT has_schema_privilege('orleansstore_runtime', target::regnamespace::oid, 'USAGE') THEN
        EXECUTE format('GRANT USAGE ON SCHEMA %s TO orleansstore_runtime', target);
    END IF;
END
$$;

-- The provider loads its statements from this table when a silo starts.
CREATE TABLE IF NOT EXISTS orleansquery (
    querykey  text PRIMARY KEY,
    querytext text NOT NULL
);

-- One row per cluster. Every change of membership raises the version by one, and succeeds only if the caller has read the current version.
CREATE TABLE IF NOT EXISTS orleansmembershipversiontable (
    deploymentid text    PRIMARY KEY,
    version      integer NOT NULL DEFAULT 0
);

-- One row per start of a silo.
CREATE TABLE IF NOT EXISTS orleansmembershiptable (
    deploymentid text        NOT NULL REFERENCES orleansmembershipversiontable,
    address      text        NOT NULL,
    port         integer     NOT NULL,
    generation   integer     NOT NULL,
    siloname     text        NOT NULL,
    hostname     text        NOT NULL,
    status       integer     NOT NULL,            -- Orleans' SiloStatus: 3 is active, 6 is dead
    proxyport    integer     NOT NULL,            -- the gateway port; 0 for none
    suspecttimes text,
    starttime    timestamptz NOT NULL,
    iamalivetime timestamptz NOT NULL,
    PRIMARY KEY (deploymentid, address, port, generation)
);

-- The provider dictates the keys, the parameter names and the result columns. Each query is one statement, and therefore atomic.
INSERT INTO orleansquery (querykey, querytext) VALUES
('InsertMembershipVersionKey', $query$
    WITH added AS (
        INSERT INTO orleansmembershipversiontable (deploymentid, version) VALUES (@DeploymentId, 0) ON CONFLICT DO NOTHING RETURNING 1)
    SELECT EXISTS (SELECT FROM added)
$query$),

-- The row lock orders concurrent changes: the second one finds that the version has moved on, and changes nothing.
('InsertMembershipKey', $query$
    WITH expected AS (
        SELECT deploymentid FROM orleansmembershipversiontable WHERE deploymentid = @DeploymentId AND version = @Version FOR NO KEY UPDATE),
    added AS (
        INSERT INTO orleansmembershiptable (deploymentid, address, port, generation, siloname, hostname, status, proxyport, starttime, iamalivetime)
        SELECT deploymentid, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, @StartTime, @IAmAliveTime FROM expected
        ON CONFLICT DO NOTHING
        RETURNING deploymentid),
    raised AS (
        UPDATE orleansmembershipversiontable v SET version = v.version + 1 FROM added WHERE v.deploymentid = added.deploymentid RETURNING 1)
    SELECT EXISTS (SELECT FROM raised)
$query$),

-- A silo that votes on another one passes the heartbeat that it read earlier, which must not replace a newer one.
('UpdateMembershipKey', $query$
    WITH expected AS (
        SELECT deploymentid FROM orleansmembershipversiontable WHERE deploymentid = @DeploymentId AND version = @Version FOR NO KEY UPDATE),
    changed AS (
        UPDATE orleansmembershiptable m
        SET status = @Status, suspecttimes = @SuspectTimes, iamalivetime = greatest(m.iamalivetime, @IAmAliveTime)
        FROM expected
        WHERE (m.deploymentid, m.address, m.port, m.generation) = (expected.deploymentid, @Address, @Port, @Generation)
        RETURNING m.deploymentid),
    raised AS (
        UPDATE orleansmembershipversiontable v SET version = v.version + 1 FROM changed WHERE v.deploymentid = changed.deploymentid RETURNING 1)
    SELECT EXISTS (SELECT FROM raised)
$query$),

-- A heartbeat does not raise the version.
('UpdateIAmAlivetimeKey', $query$
    UPDATE orleansmembershiptable SET iamalivetime = greatest(iamalivetime, @IAmAliveTime)
    WHERE (deploymentid, address, port, generation) = (@DeploymentId, @Address, @Port, @Generation)
$query$),

-- If no silo matches, both reads return the version in a row whose other columns are null.
('MembershipReadAllKey', $query$
    SELECT v.version, m.* FROM orleansmembershipversiontable v LEFT JOIN orleansmembershiptable m USING (deploymentid)
    WHERE v.deploymentid = @DeploymentId
$query$),

('MembershipReadRowKey', $query$
    SELECT v.version, m.* FROM orleansmembershipversiontable v
    LEFT JOIN orleansmembershiptable m ON (m.deploymentid, m.address, m.port, m.generation) = (v.deploymentid, @Address, @Port, @Generation)
    WHERE v.deploymentid = @DeploymentId
$query$),

('GatewaysQueryKey', $query$
    SELECT address, proxyport, generation FROM orleansmembershiptable WHERE deploymentid = @DeploymentId AND status = @Status AND proxyport > 0
$query$),

('CleanupDefunctSiloEntriesKey', $query$
    DELETE FROM orleansmembershiptable WHERE deploymentid = @DeploymentId AND status = 6 AND greatest(starttime, iamalivetime) < @IAmAliveTime
$query$),

('DeleteMembershipTableEntriesKey', $query$
    WITH silos AS (DELETE FROM orleansmembershiptable WHERE deploymentid = @DeploymentId)
    DELETE FROM orleansmembershipversiontable WHERE deploymentid = @DeploymentId
$query$)
ON CONFLICT (querykey) DO NOTHING;

GRANT SELECT ON orleansquery TO orleansstore_runtime;
GRANT SELECT, INSERT, UPDATE, DELETE ON orleansmembershipversiontable, orleansmembershiptable TO orleansstore_runtime;

COMMIT;
