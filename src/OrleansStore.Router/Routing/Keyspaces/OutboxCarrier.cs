using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Indexes;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Passes the outbox messages and settlements of this process's buckets to the router of the right keyspace. Safe for concurrent use.</summary>
internal sealed class OutboxCarrier(KeyspaceDirectory directory) : IErrandCarrier
{
    /// <inheritdoc/>
    public ValueTask<WriteResult> DeliverAsync(BucketId target, Transaction delivery, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(delivery);
        return directory.Find(target.Keyspace)?.BucketWriter.DeliverAsync(target, delivery, cancellationToken)
            ?? new(new WriteResult(WriteStatus.Unavailable, Revision.None));
    }

    /// <inheritdoc/>
    public ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(settlement);
        return directory.Find(bucket.Keyspace)?.Decisions.SettleAsync(bucket, settlement, cancellationToken) ?? ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    IIndexKeeper? IErrandCarrier.CreateIndexKeeper(BucketId bucket) =>
        directory.Find(bucket.Keyspace) is { } router ? new BucketIndexKeeper(router.Indexes, bucket) : null;
}
