using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Storage.Databases;

/// <summary>Verifies the entries and snapshots in a database. It opens no replica, so it fences no writer in any silo.</summary>
internal sealed class DatabaseScrub(DatabaseEnvironment environment, StoreId storeId, TableStore? tables)
{
    private const int PageEntries = 1000;
    private const long PageBytes = 1 << 20;

    /// <summary>Reads the log and the snapshot of each chosen bucket once, and the tables that this silo owns.</summary>
    /// <exception cref="CorruptionException">A row is damaged or missing.</exception>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public async Task RunAsync(Predicate<BucketId> isChosen, ScrubPace pace, CancellationToken cancellationToken)
    {
        foreach (var replica in await environment.Database.ListAsync(cancellationToken))
        {
            if (isChosen(replica.Writer.Bucket))
            {
                await VerifyLogAsync(replica, pace, cancellationToken);
                await VerifySnapshotAsync(replica, pace, cancellationToken);
            }
        }

        await (tables?.ScrubAsync(pace) ?? Task.CompletedTask);
    }

    private async Task VerifyLogAsync(StoredReplica replica, ScrubPace pace, CancellationToken cancellationToken)
    {
        var bucket = replica.Writer.Bucket;
        for (var next = replica.CompactedTo.Index.Next; next <= replica.LastIndex;)
        {
            var entries = await environment.Database.ReadEntriesAsync(bucket, next, next + PageEntries, PageBytes, cancellationToken);
            if (entries.Count == 0)
            {
                // The log may have been compacted or truncated since it was listed.
                if (await FindAsync(bucket, cancellationToken) is var now && now.CompactedTo.Index < next && next <= now.LastIndex)
                {
                    throw new CorruptionException(environment.Database.Name, (long)next.Value, $"entry {next} of bucket {bucket}", "none");
                }

                return;
            }

            next = entries[^1].Index.Next;
            await pace(entries.Sum(static entry => (long)entry.SizeBytes));
        }
    }

    private async Task VerifySnapshotAsync(StoredReplica replica, ScrubPace pace, CancellationToken cancellationToken)
    {
        if (replica.Snapshot is not { } stored)
        {
            return;
        }

        await using var rows = new SnapshotRows(environment, stored.Id, stored.SizeBytes);
        var header = SnapshotHeader.Decode(rows.Path, stored.Header, storeId);
        try
        {
            await SnapshotVerification.VerifyAsync(rows, storeId, header.Describe(stored.SizeBytes) with { Bucket = replica.Writer.Bucket }, pace);
        }
        catch (StoreException missing) when (missing.Code == ErrorCode.NotFound)
        {
            // A newer snapshot may have replaced this one.
            if ((await FindAsync(replica.Writer.Bucket, cancellationToken)).Snapshot?.Id == stored.Id)
            {
                throw new CorruptionException(rows.Path, 0, $"chunks of {stored.SizeBytes} bytes", "a missing chunk");
            }
        }
    }

    private async Task<StoredReplica> FindAsync(BucketId bucket, CancellationToken cancellationToken) =>
        (await environment.Database.ListAsync(cancellationToken)).FirstOrDefault(replica => replica.Writer.Bucket == bucket);
}
