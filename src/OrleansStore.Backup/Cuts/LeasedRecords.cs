using System.Collections.Concurrent;

namespace OrleansStore.Backup.Cuts;

/// <summary>Decides how long the leased records of one keyspace live in a copy, which has no leases. Safe for concurrent use.</summary>
/// <param name="bucketOf">Returns the bucket that has the record of a lease, or null if that bucket is lost.</param>
/// <param name="records">Lists the records of a bucket after a key.</param>
internal sealed class LeasedRecords(Func<StoreKey, BucketId?> bucketOf, Func<BucketId, StoreKey, IAsyncEnumerable<StoreRecord>> records)
{
    /// <summary>The lifetime of a record that the end of its lease only releases, as that of a Consul session can.</summary>
    public static readonly TimeSpan Permanent = TimeSpan.MaxValue;

    private static readonly StoreKey Leases = new(NamespaceId.System, CoordinationListing.LeasePrefix);

    private readonly ConcurrentDictionary<BucketId, Lazy<Task<Dictionary<LeaseId, TimeSpan>>>> _lifetimes = new();

    /// <summary>Reads the leases of a keyspace as of a cut.</summary>
    public static LeasedRecords Of(Cut cut, KeyspaceId keyspace, CutReader reader, CancellationToken cancellationToken) => new(
        key => cut.Placement.In(keyspace)!.BucketOf(key.Namespace, key.Bytes.Span),
        (bucket, after) => cut.HalvesOf(bucket).Select(half => reader.ListAsync(new DecidedBucket(half, default, false, []), after, cancellationToken))
            .Aggregate(RecordLists.MergeAsync));

    /// <summary>Returns the time for which a record that has an owner may outlive the instant of the copy, which is the time to live of its lease.</summary>
    /// <returns>Null if the copy leaves it out, because it is a lock, or its lease has ended or has no time to live.</returns>
    public async ValueTask<TimeSpan?> FindLifetimeAsync(StoreRecord record)
    {
        if (record.Owner is not { Kind: RecordOwnerKind.Lease } owner
            || (record.Key.Namespace != NamespaceId.Default && record.Key.Namespace != NamespaceId.Files))
        {
            return null;
        }

        var lease = new LeaseId(owner.Id);
        return (LocalLease.NumberOf(lease) is not { } number || !LocalLease.IsLockKey(record.Key, number)) && bucketOf(lease.Key) is { } home
            && (await _lifetimes.GetOrAdd(home, bucket => new(() => ReadAsync(bucket))).Value).TryGetValue(lease, out var lifetime) ? lifetime : null;
    }

    private async Task<Dictionary<LeaseId, TimeSpan>> ReadAsync(BucketId bucket)
    {
        Dictionary<LeaseId, TimeSpan> lifetimes = [];
        await foreach (var record in records(bucket, Leases))
        {
            if (!LeaseId.TryRead(record.Key, out var lease, out var rest))
            {
                break;
            }

            if (rest.IsEmpty && LocalLease.Read(record.Value.Span) is { End: LeaseEnd.Release })
            {
                lifetimes[lease] = Permanent;
            }
            else if (rest.IsEmpty && LeaseState.TimeToLiveOf(record.Value.Span) is var timeToLive && timeToLive != LocalLease.Endless)
            {
                lifetimes[lease] = timeToLive;
            }
        }

        return lifetimes;
    }
}
