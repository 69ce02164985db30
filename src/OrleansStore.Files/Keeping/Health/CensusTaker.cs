using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Health;

/// <summary>Counts the blocks of the whole store by the places of their copies. Safe for concurrent use.</summary>
internal sealed class CensusTaker(KeyspaceRouter router, IDiskControl disks, KeepingOptions options)
{
    private const int ParallelScans = 16;

    /// <summary>Adds up the counts of the keepers that answer. It wakes no bucket.</summary>
    public async Task<List<BlockGroup>> AskKeepersAsync(CancellationToken cancellationToken) =>
        [.. BlockGroup.Merge((await AskAsync(cancellationToken)).SelectMany(static silo => silo.Groups))];

    /// <summary>Counts all blocks. A bucket for which no keeper answers either has none, or has just changed its leader; its records are read.</summary>
    /// <exception cref="StoreException">A bucket could not be read.</exception>
    public async Task<List<BlockGroup>> CountAllAsync(CancellationToken cancellationToken)
    {
        var silos = await AskAsync(cancellationToken);
        List<BlockGroup> groups = [.. silos.SelectMany(static silo => silo.Groups)];
        var (map, counted) = (router.Map, silos.SelectMany(static silo => silo.Buckets));
        var rest = map.AllBuckets.Except(counted).Where(bucket => CopyPolicy.Of(map.Topology, bucket.Keyspace) is not null);
        foreach (var buckets in rest.Chunk(ParallelScans))
        {
            groups.AddRange((await Task.WhenAll(buckets.Select(bucket => ScanAsync(bucket, cancellationToken)))).SelectMany(static found => found));
        }

        return [.. BlockGroup.Merge(groups)];
    }

    private async Task<List<SiloCensus>> AskAsync(CancellationToken cancellationToken) =>
        [.. (await disks.AskSilosAsync(cancellationToken)).Select(SiloCensus.TryDecode).OfType<SiloCensus>()];

    private async Task<IEnumerable<BlockGroup>> ScanAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        var records = await router.OpenRecordsAsync(bucket.Keyspace, options.RequestTimeout, cancellationToken);
        var groups = new Dictionary<CopySet, BlockGroup>();
        await foreach (var record in records.ScanBucketAsync(ContentKind.Block, bucket.Number, cancellationToken))
        {
            var block = BlockRecord.Decode(record.Value);
            var copies = CopySet.Of(block);
            var group = groups.GetValueOrDefault(copies) ?? new BlockGroup(bucket.Keyspace, copies, 0, 0, 0);
            groups[copies] = group with { Blocks = group.Blocks + 1, Bytes = group.Bytes + block.Length };
        }

        return groups.Values;
    }
}
