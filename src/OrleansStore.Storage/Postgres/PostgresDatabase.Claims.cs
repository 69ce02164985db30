using Npgsql;
using NpgsqlTypes;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <content>Claims (a silo's ownership lease) and holds (the buckets that it covers). The claim loop has a dedicated connection, so it never waits behind other
/// statements.</content>
internal sealed partial class PostgresDatabase
{
    // This uses the current time, not the start time of the transaction. A concurrent renewal locks the row, and PostgreSQL then evaluates the condition again.
    private const string DeleteExpired = "DELETE FROM orleansstore.claim WHERE claim_id <> $1 AND expires_at < clock_timestamp() RETURNING 1";

    public async ValueTask<string?> TakeClaimAsync(ClaimId claim, string owner, bool isExclusive, TimeSpan duration, CancellationToken cancellationToken)
    {
        // If two silos take exclusive claims concurrently, a unique index rejects one of them, which then sees the other's claim.
        const string take = """
            INSERT INTO orleansstore.claim (claim_id, owner, is_exclusive, expires_at)
            SELECT $1, $2, $3, clock_timestamp() + $4
            WHERE NOT EXISTS (SELECT FROM orleansstore.claim c WHERE c.claim_id <> $1 AND (c.is_exclusive OR $3))
            ON CONFLICT (claim_id) DO UPDATE SET expires_at = excluded.expires_at
            RETURNING 1
            """;
        await ClaimAsync(DeleteExpired, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);
        try
        {
            var taken = await ClaimAsync(
                take,
                [Uuid(claim), Value(owner, NpgsqlDbType.Text), Value(isExclusive, NpgsqlDbType.Boolean), Value(duration, NpgsqlDbType.Interval)],
                static reader => reader.GetInt32(0),
                cancellationToken);
            if (taken.Count > 0)
            {
                return null;
            }
        }
        catch (StoreException exception) when (exception.InnerException is PostgresException { SqlState: PostgresErrorCodes.UniqueViolation })
        {
            // Another silo took the claim first.
        }

        var owners = await ClaimAsync(
            "SELECT owner FROM orleansstore.claim WHERE claim_id <> $1", [Uuid(claim)], static reader => reader.GetString(0), cancellationToken);
        return owners.Count > 0 ? string.Join(", ", owners) : "a silo that has just released it";
    }

    public async ValueTask<bool> RenewClaimAsync(ClaimId claim, TimeSpan duration, CancellationToken cancellationToken)
    {
        const string renew = "UPDATE orleansstore.claim SET expires_at = clock_timestamp() + $2 WHERE claim_id = $1 RETURNING 1";
        return (await ClaimAsync(
            renew, [Uuid(claim), Value(duration, NpgsqlDbType.Interval)], static reader => reader.GetInt32(0), cancellationToken)).Count > 0;
    }

    public async ValueTask ReleaseClaimAsync(ClaimId claim, CancellationToken cancellationToken) =>
        await ClaimAsync(
            "DELETE FROM orleansstore.claim WHERE claim_id = $1 RETURNING 1", [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);

    // This uses the pool, because the caller is a silo that wants the links, not the claim loop.
    public async ValueTask<long?> TakeLinksAsync(ClaimId claim, CancellationToken cancellationToken)
    {
        // The key of the single row decides between concurrent attempts. Check for a holder first, because every attempted insert consumes a sequence number.
        const string take = """
            INSERT INTO orleansstore.link_holder (claim_id)
            SELECT c.claim_id FROM orleansstore.claim c WHERE c.claim_id = $1 AND NOT EXISTS (SELECT FROM orleansstore.link_holder) FOR KEY SHARE
            ON CONFLICT DO NOTHING
            RETURNING 1
            """;
        await QueryAsync(DeleteExpired, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);
        await QueryAsync(take, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);
        var held = await QueryAsync(
            "SELECT number FROM orleansstore.link_holder WHERE claim_id = $1", [Uuid(claim)], static reader => reader.GetInt64(0), cancellationToken);
        return held.Count > 0 ? held[0] : null;
    }

    public async ValueTask<IReadOnlyList<BucketId>> FindFreeAsync(ClaimId claim, IReadOnlyCollection<BucketId> buckets, CancellationToken cancellationToken)
    {
        // Use two transactions, so that the deletion is committed before the query relies on it.
        const string free = """
            SELECT b FROM unnest($2) b
            WHERE NOT EXISTS (SELECT FROM orleansstore.holder h WHERE h.bucket = b AND h.claim_id <> $1)
            """;
        await ClaimAsync(DeleteExpired, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);
        return await ClaimAsync(free, [Uuid(claim), Buckets(buckets)], BucketAt, cancellationToken);
    }

    public async ValueTask<IReadOnlyList<ReplicaWriter>> FindSupersededAsync(ClaimId claim, CancellationToken cancellationToken)
    {
        const string superseded = """
            SELECT h.bucket, h.writer_epoch
            FROM orleansstore.holder h JOIN orleansstore.replica r USING (bucket)
            WHERE h.claim_id = $1 AND r.writer_epoch > h.writer_epoch
            """;
        return await ClaimAsync(superseded, [Uuid(claim)], WriterAt, cancellationToken);
    }

    // This uses the pool, because the flush loop calls it as well as the claim loop.
    public async ValueTask ReleaseHoldsAsync(ClaimId claim, IReadOnlyCollection<ReplicaWriter> writers, CancellationToken cancellationToken)
    {
        const string release = """
            DELETE FROM orleansstore.holder h USING unnest($2, $3) AS w (bucket, writer_epoch)
            WHERE h.claim_id = $1 AND h.bucket = w.bucket AND h.writer_epoch = w.writer_epoch
            RETURNING 1
            """;
        await QueryAsync(release, [Uuid(claim), BucketsOf(writers), EpochsOf(writers)], static reader => reader.GetInt32(0), cancellationToken);
    }

    public async ValueTask<IReadOnlyList<ReplicaWriter>> RetakeHoldsAsync(
        ClaimId claim, IReadOnlyCollection<ReplicaWriter> writers, CancellationToken cancellationToken)
    {
        // The row lock serializes this statement with the opening of a newer writer, so the later one sees the earlier one.
        const string retake = """
            WITH kept AS (
                SELECT r.bucket, r.writer_epoch
                FROM orleansstore.replica r JOIN unnest($2, $3) AS w (bucket, writer_epoch) USING (bucket, writer_epoch)
                ORDER BY r.bucket
                FOR NO KEY UPDATE OF r)
            INSERT INTO orleansstore.holder (bucket, claim_id, writer_epoch)
            SELECT bucket, $1, writer_epoch FROM kept
            ON CONFLICT (bucket, claim_id) DO UPDATE SET writer_epoch = excluded.writer_epoch
            RETURNING bucket, writer_epoch
            """;
        return await ClaimAsync(retake, [Uuid(claim), BucketsOf(writers), EpochsOf(writers)], WriterAt, cancellationToken);
    }
}
