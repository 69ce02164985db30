using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas;

/// <content>Reports unresolved cross-bucket transactions to the operator.</content>
internal sealed partial class BucketHost
{
    private volatile SeenPart? _oldestPart;

    /// <summary>The prepared transaction that has held its locks longest, as of the last turn; null if there is none.</summary>
    public SeenPart? OldestPart => State == HostState.Active ? _oldestPart : null;

    private void ObserveParts(BucketReplica replica)
    {
        var oldest = replica.FindOldestPart();
        if (oldest != _oldestPart?.Part)
        {
            _oldestPart = oldest is null ? null : new SeenPart(oldest, _silo.Now);
        }
    }

    /// <param name="Part">The prepared transaction.</param>
    /// <param name="Since">When it became the oldest. This uses the local clock, because the clocks of routers and buckets may be wrong.</param>
    public sealed record SeenPart(TransactionPart Part, MonotonicTime Since);
}
