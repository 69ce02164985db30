using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>The memory of the records that one transaction keeps while it waits for its other buckets. Safe for concurrent use.</summary>
internal sealed class HeldResults(IReplyBudget budget) : IDisposable
{
    private readonly Lock _gate = new();
    private Dictionary<BucketId, IDisposable?>? _reservations;

    /// <summary>Reserves memory for a result, which replaces the earlier one of its bucket. Returns false if there is none.</summary>
    public bool TryHold(BucketId bucket, WriteResult result)
    {
        if (ReplySize.Of(result) is not (> ReplySize.FreeBytes and var bytes))
        {
            return true;
        }

        lock (_gate)
        {
            (_reservations ??= []).GetValueOrDefault(bucket)?.Dispose();
            return (_reservations[bucket] = budget.TryReserve(bytes)) is not null;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            foreach (var reservation in _reservations?.Values ?? Enumerable.Empty<IDisposable?>())
            {
                reservation?.Dispose();
            }
        }
    }
}
