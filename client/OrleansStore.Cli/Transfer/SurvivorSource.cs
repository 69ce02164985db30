using System.Runtime.CompilerServices;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads what the surviving datacenters have: without a majority, including uncommitted entries, and not as of one instant.</summary>
internal sealed class SurvivorSource(CliSession session, ScanOptions range) : IExportSource
{
    private readonly Dictionary<string, int> _lostBuckets = [];
    private readonly ScanOptions _scan = range with
    {
        Timeout = session.PageTimeout, PageSize = ScanRequest.MaxLimit, Consistency = ReadConsistency.Uncommitted,
    };

    /// <summary>For each keyspace, the number of buckets that no reachable datacenter has.</summary>
    public IReadOnlyDictionary<string, int> LostBuckets => _lostBuckets;

    /// <remarks>It looks for no files, because their blocks may be lost too, and they must not prevent the rescue of the records.</remarks>
    public async Task<(bool HasRecords, bool HasFiles)> InspectAsync(string keyspace, CancellationToken cancellationToken)
    {
        try
        {
            var lostBuckets = 0;
            var probe = _scan with { PageSize = 1, IncludeValues = false, OnLostBuckets = count => lostBuckets = count };
            return (await session.StoreIn(keyspace).ScanAsync(probe, cancellationToken).AnyAsync(cancellationToken) || lostBuckets > 0, false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable)
        {
            // The keyspace stays in the plan, so the export itself reports that it cannot be read.
            return (true, false);
        }
    }

    public async IAsyncEnumerable<TransferRecord> ReadAsync(KeyspaceDefinition keyspace, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var scan = _scan with { OnLostBuckets = count => _lostBuckets[keyspace.Name] = Math.Max(_lostBuckets.GetValueOrDefault(keyspace.Name), count) };
        await using var records = session.StoreIn(keyspace.Name).ScanAsync(scan, cancellationToken).Select(TransferRecord.Of)
            .Concat(ReadFrontsAsync(keyspace, cancellationToken)).GetAsyncEnumerator(cancellationToken);
        for (var hasMore = await BeginAsync(); hasMore; hasMore = await records.MoveNextAsync())
        {
            yield return records.Current;
        }

        async Task<bool> BeginAsync()
        {
            try
            {
                return await records.MoveNextAsync();
            }
            catch (StoreException e) when (e.Code == ErrorCode.Unavailable && keyspace.Buckets is { } buckets)
            {
                // A keyspace that lived only in the lost datacenters must not prevent the rescue of the others.
                _lostBuckets[keyspace.Name] = buckets;
                return false;
            }
        }
    }

    private async IAsyncEnumerable<TransferRecord> ReadFrontsAsync(KeyspaceDefinition keyspace, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A front uses a keyspace of its own with one bucket.
        var hasAllKeys = session.Namespace is null && _scan is { Prefix.IsEmpty: true, Start.IsEmpty: true, End.IsEmpty: true };
        for (var start = hasAllKeys && !keyspace.IsDefault && keyspace.Buckets is null or 1 ? "" : null; start is not null;)
        {
            (var records, start) = await session.Connection.InKeyspace(keyspace.Name).ListFrontRecordsAsync(start, true, _scan.Timeout, cancellationToken);
            foreach (var (key, value, contentType, flags, expires, _) in records)
            {
                yield return new TransferRecord(new(NamespaceId.Fronts, key.Bytes), value, contentType) { ExpiresAt = expires, Flags = (ulong)flags };
            }
        }
    }
}
