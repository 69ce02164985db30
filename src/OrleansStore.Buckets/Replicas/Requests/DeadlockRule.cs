using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Decides when a prepare request must stop waiting for locked keys. The rule is wait-die with a grace period.</summary>
/// <remarks>
/// In every cycle of waiting transactions, the youngest waits for an older holder. It gives way once that holder has outlasted a normal commit. A retry keeps
/// its age, and the oldest transaction never gives way, so none starves.
/// </remarks>
internal sealed class DeadlockRule(AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, ProposalQueue proposals, BlockedRequests blocked)
{
    // A holder needs one round trip for its votes, and one more if it has waited for another holder itself.
    private const double GraceRoundTrips = 2.5;

    // Wider transactions that conflict at all usually do so in several buckets, and then deadlock. A grace period would only delay the oldest.
    private const int MaxBucketsWithGrace = 32;

    // The time for the syncs and turns of the holder.
    private static readonly TimeSpan GraceMargin = TimeSpan.FromMilliseconds(25);

    public bool MustGiveWay(PartRequest request, TransactionPart waiter)
    {
        var grace = waiter.Others.Length < MaxBucketsWithGrace ? GraceMargin + (GraceRoundTrips * conditions.Distance) : TimeSpan.Zero;

        // The transactions that return after a deadlock must all be queued when its winner commits, or the buckets would again choose different ones.
        if (clock.Now - (request.QueuedAt ?? clock.Now) < grace && request.Deadline - clock.Now > grace)
        {
            return false;
        }

        var now = clock.ReadBucketTime();
        var suspects = applied.State.PreparedParts
            .Where(holder => holder.Part.Id.Attempt < waiter.Id.Attempt && now - holder.Since >= grace && !proposals.HasDecisionOn(holder.Part.Id))
            .Select(static holder => holder.Part.Id).ToList();

        // A request ahead in the queue may wait for any holder of this bucket.
        return suspects.Count > 0 && (blocked.IsAnyKeyWanted(waiter.Transaction) || applied.State.FindChanges(waiter.Transaction).Any(suspects.Contains));
    }
}
