using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Accepts the requests that a follower answers for the callers of its own datacenter. After a refusal, the router relies on the leader.</summary>
internal sealed class NearbyHandler(
    RaftCore core, ReplicaConditions conditions, DeferredReplay replay, SplitGate splits, ForwardedWrites writes, ReadHandler reads, Responder responder)
{
    /// <summary>Whether a request is for this class. A leader treats a nearby read like any other.</summary>
    public bool Handles(BucketRequest request) =>
        request.Nearby.Value != 0 && request.Nearby.Value == core.Id.Datacenter && (core.Role != RaftRole.Leader || request is WriteRequest or PartRequest);

    public void Accept(ulong token, BucketRequest request)
    {
        if (core.Role != RaftRole.Follower || replay.IsActive || !splits.Fits(request) || conditions.Unreachable.Contains(core.Leader)
            || !(request is WriteRequest or PartRequest ? writes.TryAdd(token, request) : reads.TryAcceptAsFollower(token, request)))
        {
            responder.Refuse(token, request, Refusal.NotLeader);
        }
    }
}
