using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Service.Replicas;

/// <content>Exposes the replicated state to invariant checkers.</content>
public sealed partial class BucketSilo
{
    /// <summary>The state of the local replica after its last turn; null if it is not loaded. Takes O(1) time, and costs nothing unless it is called.</summary>
    internal BucketView? ViewOf(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) ? host.TakeView() : null;

    /// <summary>The end of the local replica's leader lease by this process's clock; null if it holds none.</summary>
    internal MonotonicTime? LeaseEndOf(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) ? host.LeaseEnd() : null;
}
