using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Splits;
using OrleansStore.Consensus;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>Drains a leader's pending work, proposes the split, and holds requests until the split is applied.</summary>
/// <remarks>
/// The leader proposes only when it has applied its whole log, so it knows the state that the split divides. No leader admits a request behind a split that it
/// has not applied. An entry therefore needs no count of splits, and a replica without records knows that every split takes effect.
/// </remarks>
internal sealed class SplitGate(RaftCore core, AppliedState applied, ReplicaClock clock, PendingSplit pending, ProposalQueue proposals, Responder responder)
{
    // The longest time for which requests wait while the bucket does not come to rest.
    private static readonly TimeSpan MaxDrainTime = TimeSpan.FromSeconds(1);

    private (HashRange Range, MonotonicTime Until)? _wanted;
    private bool _wasHoldingAll;

    /// <summary>The requests that wait for the split.</summary>
    public ElectionWaiters Held { get; } = new(clock, responder);

    /// <summary>Whether the held requests must be submitted again.</summary>
    public bool IsRetryDue => Held.Count > 0 && (core.Role != RaftRole.Leader || (!HoldsAll && (_wasHoldingAll || _wanted is null)));

    public bool IsDraining => _wanted is not null;

    // While parts or outbox messages remain, the writes that end them must pass.
    private bool HoldsAll => pending.Exists || (_wanted is { } wanted && StateSplit.CanSplit(applied.State, wanted.Range));

    /// <summary>Whether a request is a decision or a delivery, which is meant for the bucket itself.</summary>
    public static bool NamesNoKeys(BucketRequest request) =>
        request is PartRequest { Command: ResolveCommand } || (request is WriteRequest write && OutboxKeys.IsDelivery(write.Transaction));

    /// <summary>Whether a request was planned for the present keys of the bucket.</summary>
    public bool Fits(BucketRequest request) => request.Splits == applied.State.Range.Splits || NamesNoKeys(request);

    /// <summary>Starts an attempt to split, which ends by itself.</summary>
    public void Begin(HashRange range, MonotonicTime now) => _wanted ??= pending.Exists ? null : (range, now + MaxDrainTime);

    /// <summary>Returns whether a leader may handle a request now. Otherwise it is held or refused.</summary>
    public bool TryAdmit(ulong token, BucketRequest request)
    {
        if (HoldsAll || (IsDraining && DelaysSplit(request)))
        {
            _wasHoldingAll = HoldsAll || (_wasHoldingAll && Held.Count > 0);
            Held.Add(token, request);
            return false;
        }

        var fits = Fits(request is ReadBehind behind ? behind.Read : request);
        if (!fits)
        {
            responder.Refuse(token, request, Refusal.NotLeader);
        }

        return fits;
    }

    public void ProposeIfAtRest()
    {
        if (_wanted is not var (range, until) || clock.Now >= until || core.Role != RaftRole.Leader || core.Config.IsJoint || applied.State.IsHollow
            || applied.State.Range.Splits != range.Splits)
        {
            _wanted = null;
        }
        else if (HoldsAll && proposals.UnproposedCount == 0 && applied.Index == core.LastEntry.Index)
        {
            // The queue of proposals could put a change of settings first, whose expirations may fill the outbox.
            _wanted = null;
            core.Propose(clock.Now, CommandCodec.Encode(new SplitCommand(clock.ReadBucketTime(), range)));
        }
    }

    private static bool DelaysSplit(BucketRequest request) => request is PartRequest { Command: PrepareCommand }
        || (request is WriteRequest write && write.Transaction.AllOperations.Any(static step => LeaseId.IsBucket(step.Key, out _, out _)));
}
