using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Replicas.Tables;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Counts the requests and own commands that wait anywhere in a replica (invariant "everything is bounded").</summary>
internal sealed class Backlog(
    ElectionWaiters election, ProposalQueue proposals, ReadQueue reads, LockKeeper locks, BlockedRequests blocked, AcknowledgementQueue acknowledgements,
    BackgroundReads background, SplitGate splits, ForwardedWrites forwarded, AppliedState applied, long capacity)
{
    public bool IsEmpty => Count == 0 && !splits.IsDraining;

    public bool IsFull => Count >= capacity * applied.State.Policy.CountFactor;

    private int Count =>
        splits.Held.Count + election.Count + proposals.Count + reads.Count + locks.HeldPollCount + blocked.Count + acknowledgements.Count + background.Count
        + forwarded.Count;
}
