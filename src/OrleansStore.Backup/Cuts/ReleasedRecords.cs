namespace OrleansStore.Backup.Cuts;

/// <summary>Finds the records of a bucket that outlive their lease, such as the keys that a Consul session has locked. A backup holds them.</summary>
/// <param name="records">Lists the records of the bucket after a key.</param>
internal sealed class ReleasedRecords(Func<StoreKey?, IAsyncEnumerable<StoreRecord>> records)
{
    private static readonly StoreKey Leases = new(NamespaceId.System, CoordinationListing.LeasePrefix);

    private HashSet<RecordOwner>? _releasing;

    /// <summary>Returns a record without its owner if the end of its lease releases it, and otherwise unchanged.</summary>
    public async ValueTask<StoreRecord> AfterExpiryAsync(StoreRecord record) =>
        record.Key.Namespace == NamespaceId.Default && record.Owner is { } owner && (_releasing ??= await ReadLeasesAsync()).Contains(owner)
            ? record with { Owner = null }
            : record;

    // Leases sort after the records that they own.
    private async Task<HashSet<RecordOwner>> ReadLeasesAsync()
    {
        HashSet<RecordOwner> releasing = [];
        await foreach (var record in records(Leases))
        {
            if (!LeaseId.TryRead(record.Key, out var lease, out var rest))
            {
                break;
            }

            if (rest.IsEmpty && LocalLease.Read(record.Value.Span) is { End: LeaseEnd.Release })
            {
                releasing.Add(lease.Owner);
            }
        }

        return releasing;
    }
}
