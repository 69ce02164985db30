using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Health;

/// <summary>Counts the blocks of the whole store by the places of their copies. Safe for concurrent use.</summary>
internal sealed class CensusTaker(KeyspaceRouter router, IDiskControl disks, KeepingOptions options)
{
    private const int ParallelScans = 8;

    /// <summary>Adds up the counts of the keepers that answer. It wakes no bucket.</summary>
    public async Task<List<BlockGroup>> AskKeepersAsync(CancellationToken cancellationToken) =>
        [.. BlockGroup.Merge((await AskAsync(cancellationToken)).SelectMany(static silo => silo.Groups))];

    /// <summary>Counts all blocks. A bucket for which no keeper answers either has none, or has just changed its leader; its records are read.</summary>
    /// <exception cref="StoreException">A bucket could not be read.</exception>
    public async Task<List<BlockGroup>> CountAllAsync(CancellationToken cancellationToken)
    {
        var silos = await AskAsync(cancellationToken);
        var map = router.Map;

        // During a doubling, the count of a keeper may or may not include the bucket's child.
        List<BlockGroup> groups = [.. silos.SelectMany(static silo => silo.Groups).Where(group => !map.Topology.SplitPlanOf(group.Keyspace).IsOpen)];
        var counted = silos.SelectMany(static silo => silo.Buckets).Where(bucket => !map.IsSplitting(bucket)).ToHashSet();
        var rest = map.ListRanges().Where(each => !counted.Contains(each.Bucket) && CopyPolicy.Of(map.Topology, each.Bucket.Keyspace) is not null);
        foreach (var buckets in rest.Chunk(ParallelScans))
        {
            var scans = await Task.WhenAll(buckets.Select(each => ScanAsync(each.Bucket, each.Range, cancellationToken)));
            groups.AddRange(scans.SelectMany(static found => found));
        }

        return [.. BlockGroup.Merge(groups)];
    }

    private async Task<List<SiloCensus>> AskAsync(CancellationToken cancellationToken) =>
        [.. (await disks.AskSilosAsync(cancellationToken)).Select(SiloCensus.TryDecode).OfType<SiloCensus>()];

    private async Task<IEnumerable<BlockGroup>> ScanAsync(BucketId bucket, HashRange range, CancellationToken cancellationToken)
    {
        // A sleeping bucket answers slowly. Admission would treat that as overload and run one scan at a time, so the others would time out.
        var opened = await router.OpenRecordsAsync(bucket.Keyspace, options.RequestTimeout, cancellationToken);
        var records = new FileRecords(opened.Router, options.RequestTimeout) { PacesScans = true };
        var groups = new Dictionary<CopySet, BlockGroup>();
        await foreach (var record in records.ScanBucketAsync(ContentKind.Block, range, cancellationToken))
        {
            var block = BlockRecord.Decode(record.Value);
            var copies = CopySet.Of(block);
            var group = groups.GetValueOrDefault(copies) ?? new BlockGroup(bucket.Keyspace, copies, 0, 0, 0);
            groups[copies] = group with { Blocks = group.Blocks + 1, Bytes = group.Bytes + block.Length };
        }

        return groups.Values;
    }
}
