-- A database for Orleans' ADO.NET storage provider, whose package has no schema. The table has the columns and the index that Orleans defines.
-- The provider loads its statements from OrleansQuery, and takes a write that returns no row as a conflict.
CREATE TABLE OrleansStorage (
  ServiceId varchar(150) NOT NULL, GrainTypeString varchar(512) NOT NULL, GrainIdN0 bigint NOT NULL, GrainIdN1 bigint NOT NULL,
  GrainIdExtensionString varchar(512), GrainIdHash int NOT NULL, GrainTypeHash int NOT NULL, PayloadBinary bytea, ModifiedOn timestamp NOT NULL, Version int);
CREATE INDEX ON OrleansStorage (GrainIdHash, GrainTypeHash);

CREATE TABLE OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);
INSERT INTO OrleansQuery
SELECT key, replace(statement, '{row}', $$
    GrainIdHash = @GrainIdHash AND GrainTypeHash = @GrainTypeHash AND ServiceId = @ServiceId AND GrainTypeString = @GrainTypeString
    AND GrainIdN0 = @GrainIdN0 AND GrainIdN1 = @GrainIdN1 AND GrainIdExtensionString IS NOT DISTINCT FROM @GrainIdExtensionString$$)
FROM (VALUES
  ('ReadFromStorageKey', $$SELECT PayloadBinary, Version FROM OrleansStorage WHERE {row}$$),
  ('ClearStorageKey', $$UPDATE OrleansStorage SET PayloadBinary = NULL, Version = Version + 1 WHERE {row} AND Version = @GrainStateVersion RETURNING Version$$),
  ('WriteToStorageKey', $$
    WITH replaced AS (
        UPDATE OrleansStorage SET PayloadBinary = @PayloadBinary, ModifiedOn = now(), Version = Version + 1
        WHERE {row} AND Version = @GrainStateVersion RETURNING Version),
      created AS (
        INSERT INTO OrleansStorage
        SELECT @ServiceId, @GrainTypeString, @GrainIdN0, @GrainIdN1, @GrainIdExtensionString, @GrainIdHash, @GrainTypeHash, @PayloadBinary, now(), 1
        WHERE @GrainStateVersion IS NULL AND NOT EXISTS (SELECT FROM OrleansStorage WHERE {row}) RETURNING Version)
    SELECT Version AS NewGrainStateVersion FROM replaced UNION ALL SELECT Version FROM created$$)) AS statements (key, statement);
