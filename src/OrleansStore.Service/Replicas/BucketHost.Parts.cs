using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas;

/// <content>What an operator is told of transactions over several buckets that are not concluded.</content>
internal sealed partial class BucketHost
{
    private volatile SeenPart? _oldestPart;

    /// <summary>The part that has locked its keys for longest, as of the end of the last turn; null for none.</summary>
    public SeenPart? OldestPart => State == HostState.Active ? _oldestPart : null;

    private void ObserveParts(BucketReplica replica)
    {
        var oldest = replica.FindOldestPart();
        if (oldest != _oldestPart?.Part)
        {
            _oldestPart = oldest is null ? null : new SeenPart(oldest, _silo.Now);
        }
    }

    /// <param name="Part">The part.</param>
    /// <param name="Since">When it became the oldest, by the clock of this process: those of routers and buckets may be wrong.</param>
    public sealed record SeenPart(TransactionPart Part, MonotonicTime Since);
}
