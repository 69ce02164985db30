using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Tables;

/// <summary>The part of the <see cref="TableBudget"/> that one bucket uses. Its turns publish it, and any thread may read it.</summary>
internal sealed class BudgetShare(TableBudget budget, KeyspaceId keyspace)
{
    private long _bytes;
    private long _lockBytes;
    private long _sessionBytes;
    private volatile bool _isSaving;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether the bucket is saving a snapshot.</summary>
    public bool IsSaving => _isSaving;

    /// <param name="replica">The replica; null if it is not in memory.</param>
    public void Publish(BucketReplica? replica)
    {
        _isSaving = replica?.Tables is { IsSaving: true } or { IsPaused: true };
        if ((replica?.Tables.FlushableBytes ?? 0) is var bytes && bytes != _bytes)
        {
            budget.Add(bytes - Interlocked.Exchange(ref _bytes, bytes));
        }

        budget.Locks.Update(keyspace, ref _lockBytes, replica?.State.LockBytes ?? 0);

        // Nearly every write changes this figure a little. Rounding saves most updates.
        budget.Sessions.Update(keyspace, ref _sessionBytes, (replica?.State.SessionBytes ?? 0) & ~1023L);
    }
}
