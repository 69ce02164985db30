using OrleansStore.Buckets.Parts;

namespace OrleansStore.Service.Engine;

/// <summary>Delivers outbox messages (errands), the changes that one bucket makes in another, to the leader of the target bucket.</summary>
public interface IErrandCarrier
{
    /// <summary>Delivers outbox messages. Duplicates are harmless, because the target applies each message once.</summary>
    /// <param name="target">The bucket that applies the messages.</param>
    /// <param name="delivery">The result of <see cref="Buckets.Errands.ErrandDelivery.ToTransaction"/>.</param>
    /// <param name="cancellationToken">Cancels the wait. The delivery may still arrive.</param>
    /// <returns>The result from the target, or a failure if none arrives within a few seconds.</returns>
    ValueTask<WriteResult> DeliverAsync(BucketId target, Transaction delivery, CancellationToken cancellationToken);

    /// <summary>
    /// Resolves an abandoned transaction over several buckets: queries the votes of the other participants, and sends the decision to all. Idempotent.
    /// </summary>
    /// <param name="bucket">The participant that requests the resolution.</param>
    /// <param name="settlement">The transaction.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken);

    /// <summary>Creates the keeper for the tasks of indexes in a bucket that this process leads. Returns null if the keyspace is not known.</summary>
    internal IIndexKeeper? CreateIndexKeeper(BucketId bucket) => null;
}
