using System.Runtime.CompilerServices;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;
using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Sweeping;

/// <summary>Reads the block records of all keyspaces through the routers of this silo.</summary>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="timeout">The timeout of each request.</param>
internal sealed class RoutedBlockCatalog(KeyspaceRouter router, TimeSpan timeout) : IBlockCatalog
{
    public IReadOnlyList<KeyspaceId> Keyspaces =>
        [KeyspaceId.Default, .. router.Map.Topology.Keyspaces.Where(static keyspace => keyspace.State == KeyspaceState.Active).Select(static one => one.Id)];

    public long DeletedKeyspaceCount
    {
        get
        {
            var topology = router.Map.Topology;
            return topology.LastKeyspace.Value - topology.Keyspaces.Length;
        }
    }

    public bool IsDeleted(KeyspaceId keyspace)
    {
        // Numbers are given out in order and never again.
        var topology = router.Map.Topology;
        return keyspace != KeyspaceId.Default && keyspace.Value <= topology.LastKeyspace.Value && topology.Keyspaces.All(other => other.Id != keyspace);
    }

    public async ValueTask<BucketId> FindBucketAsync(BlockHome home, CancellationToken cancellationToken) =>
        (await OpenAsync(home.Keyspace, cancellationToken)).Router.BucketOf(ContentKeys.Of(ContentKind.Block, home.Content));

    public async ValueTask<WallTime> AdvanceTimeAsync(BlockHome home, CancellationToken cancellationToken)
    {
        var records = await OpenAsync(home.Keyspace, cancellationToken);
        var request = new BucketTimeRequest(ContentKeys.Of(ContentKind.Block, home.Content));
        return await records.Router.Service.ExecuteAsync(request, records.Context, cancellationToken);
    }

    public async IAsyncEnumerable<(StoreKey Key, BlockRecord Block)> ListAsync(
        KeyspaceId keyspace, KeyRange range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var records = await OpenAsync(keyspace, cancellationToken);
        var scan = new ScanRequest(range.Namespace, start: range.Start, end: range.End, limit: ScanRequest.MaxLimit);
        await foreach (var record in records.ScanAsync(scan, cancellationToken))
        {
            yield return (record.Key, BlockRecord.Decode(record.Value));
        }
    }

    public async ValueTask<bool> MarkDamagedAsync(KeyspaceId keyspace, StoreKey key, CopyId copy, CancellationToken cancellationToken) =>
        await (await OpenAsync(keyspace, cancellationToken)).MarkDamagedAsync(key, copy, cancellationToken);

    /// <summary>Opens the records of a keyspace.</summary>
    public async ValueTask<FileRecords> OpenAsync(KeyspaceId keyspace, CancellationToken cancellationToken)
    {
        var name = router.Map.Topology.Keyspaces.FirstOrDefault(other => other.Id == keyspace)?.Name;
        var opened = name is null ? router : await router.Directory.OpenAsync(name, cancellationToken);

        // The name may meanwhile belong to a new keyspace, whose records say nothing about the copies of this one.
        return opened.Map.Keyspace == keyspace
            ? new FileRecords(opened, timeout)
            : throw new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace with the number {keyspace}.");
    }
}
