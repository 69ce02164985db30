using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Tracks the keep-alives of the leases that this bucket owns, and has the leader write their expiries to the log.</summary>
/// <remarks>
/// <para>A keep-alive is a linearizable read that writes no log, as long as only the leader's memory holds the deadline. The leader writes the deadline as
/// the expiry of the lease's record when half of the time passed in silence, before the bucket sleeps, and when it begins to lead. So the lease of a dead
/// client ends however often leaders change.</para>
/// <para>
/// Once the expiry is proposed, a keep-alive must cancel it in the log and is answered from the resulting state. Either the lease expired first, or that expiry
/// never takes effect.
/// </para>
/// </remarks>
internal sealed class LeaseKeeper(
    LeaderTenure tenure, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, Responder responder, TimeSpan maxClockDifference)
{
    // The time at which half of the time to live is over, for each lease whose expiry is neither logged nor proposed. Valid only for the current tenure.
    private readonly RecordDeadlines _halfTimes = new();

    // The expiries that the next flush proposes, with their positions among the proposals.
    private readonly List<(StoreKey Lease, int Position, MonotonicTime Half)> _unproposedExpiries = [];

    // The log index of each expiry that is not applied yet, and the half of its time to live. A keep-alive earlier in the log does not cancel it.
    private readonly Dictionary<StoreKey, (LogIndex Index, MonotonicTime Half)> _proposedExpiries = [];

    // Leases that this leader took over without a written expiry. It writes theirs at once, because its term may be shorter than half of their time.
    private readonly Queue<StoreKey> _inherited = new();

    private BucketState State => applied.State;

    /// <summary>Takes over the leases from the previous leader.</summary>
    public void OnTenureBegan()
    {
        _halfTimes.Clear();
        _proposedExpiries.Clear();
        _inherited.Clear();
        if (State.LeaseCount == 0)
        {
            return;
        }

        foreach (var lease in State.ReadLeases().Where(static lease => lease.EndsAt is null))
        {
            Extend(lease);
            _inherited.Enqueue(lease.Key);
        }
    }

    public void OnTenureEnded() => _halfTimes.Clear();

    /// <summary>Notes a change during a tenure, before the applied index advances to its entry. Changes of other records than leases are ignored.</summary>
    public void Observe(in ChangeEvent change)
    {
        var key = new StoreKey(change.Record.Namespace, change.Record.Key);
        if (!LeaseId.IsLease(key))
        {
            return;
        }

        if (change.Kind != ChangeKind.Put)
        {
            // An expiry that is still under way will fail its guard. It must not keep the next lease with this id from getting a deadline.
            _halfTimes.Remove(key);
            _proposedExpiries.Remove(key);
        }
        else if (!(_proposedExpiries.TryGetValue(key, out var expiry) && applied.Index < expiry.Index))
        {
            Extend(new PackedLease(change.Record));
        }
    }

    public void KeepAlive(ulong token, ReadRequest read, LeaseId id)
    {
        if (TryRenew(token, read, [id]))
        {
            responder.ReplyWithRecord(token, State.Records.TryGet(id.Key, out var record) ? record.ToRecord() : null);
        }
    }

    public void KeepAlive(ulong token, ReadRequest read, ImmutableArray<LeaseId> ids)
    {
        if (TryRenew(token, read, ids))
        {
            TimeSpan[] times = [.. ids.Select(id => State.Records.TryGet(id.Key, out var record) ? new PackedLease(record).TimeToLive : TimeSpan.Zero)];
            responder.ReplyWithRecord(token, LeaseState.OfKept(read.Key, State.Revision, times));
        }
    }

    /// <summary>Answers a read of the state of a lease.</summary>
    public void Describe(ulong token, LeaseId id) => responder.ReplyWithRecord(token, State.DescribeLease(id, RemainingTimeOf(id)));

    /// <summary>Proposes the expiries of inherited leases and of those that were silent for half of their time, or of all before the bucket sleeps.</summary>
    public void ProposeExpiries(bool isBeforeSleep)
    {
        if (!tenure.Check())
        {
            return;
        }

        _halfTimes.FindOver(isBeforeSleep ? MonotonicTime.Never : clock.Now, StoreLimits.MaxOperations)?.ForEach(ProposeExpiry);
        while (_unproposedExpiries.Count < StoreLimits.MaxOperations && _inherited.TryDequeue(out var key))
        {
            ProposeExpiry(key);
        }
    }

    /// <summary>Records the log indexes of the proposed expiries. Those that were not appended are scheduled again.</summary>
    /// <param name="result">The result of the append.</param>
    /// <param name="inserted">The number of commands that were inserted before the queued ones.</param>
    public void OnProposed(ProposeResult result, int inserted)
    {
        if (_unproposedExpiries.Count == 0)
        {
            return;
        }

        foreach (var (key, expiry) in _proposedExpiries)
        {
            if (expiry.Index <= applied.Index)
            {
                _proposedExpiries.Remove(key);
            }
        }

        foreach (var (key, position, half) in _unproposedExpiries)
        {
            if (result.Status == ProposeStatus.Appended)
            {
                _proposedExpiries[key] = (result.FirstEntry.Index + (ulong)(inserted + position), half);
            }
            else if (tenure.WasActive)
            {
                // Keep the original deadline, because the owner was promised this time.
                _halfTimes.Extend(key, half);
            }
        }

        _unproposedExpiries.Clear();
    }

    private void Extend(PackedLease lease)
    {
        if (lease.EndsAt is null)
        {
            _halfTimes.Extend(lease.Key, clock.Now + (lease.TimeToLive / 2));
        }
        else
        {
            _halfTimes.Remove(lease.Key);
        }
    }

    /// <summary>Renews leases for their full time to live.</summary>
    /// <returns>Whether the keep-alive can be answered now. If a lease has an expiry in the log, that must be cancelled through the log first.</returns>
    private bool TryRenew(ulong token, ReadRequest read, ImmutableArray<LeaseId> ids)
    {
        if (!tenure.Check())
        {
            responder.Refuse(token, read, Refusal.NotLeader);
            return false;
        }

        List<PackedLease>? expiring = null;
        foreach (var id in ids)
        {
            if (!State.Records.TryGet(id.Key, out var record))
            {
                continue;
            }

            var lease = new PackedLease(record);
            if (_halfTimes.EndOf(id.Key) is not null)
            {
                Extend(lease);
            }
            else if (expiring?.Exists(other => other.Key == lease.Key) != true)
            {
                (expiring ??= []).Add(lease);
            }
        }

        if (expiring is null)
        {
            return true;
        }

        var cancellation = new Transaction(
            [.. expiring.Select(static lease => lease.Lives)], [.. expiring.Select(static lease => Operation.Put(lease.Key, lease.Record.Value))]);
        proposals.Add(token, read, new TransactionCommand(clock.ReadBucketTime(), default, cancellation));
        return false;
    }

    /// <summary>Returns how long a lease lives without further keep-alives, or null if that is unknown or this bucket does not own the lease.</summary>
    private TimeSpan? RemainingTimeOf(LeaseId id)
    {
        if (!tenure.Check() || !State.Records.TryGet(id.Key, out var record))
        {
            return null;
        }

        var lease = new PackedLease(record);
        var left = (_halfTimes.EndOf(id.Key) ?? (lease.EndsAt is null ? HalfTimeOfPendingExpiry(id.Key) : null)) is { } half
            ? half - clock.Now + (lease.TimeToLive / 2)
            : lease.EndsAt - clock.ReadBucketTime() - maxClockDifference;
        return left < TimeSpan.Zero ? TimeSpan.Zero : left;
    }

    private MonotonicTime? HalfTimeOfPendingExpiry(StoreKey key) =>
        _unproposedExpiries.FindIndex(expiry => expiry.Lease == key) is >= 0 and var index ? _unproposedExpiries[index].Half
        : _proposedExpiries.TryGetValue(key, out var proposed) ? proposed.Half
        : null;

    private void ProposeExpiry(StoreKey key)
    {
        if (_halfTimes.EndOf(key) is not { } half)
        {
            return;
        }

        _halfTimes.Remove(key);
        if (State.Records.TryGet(key, out var record))
        {
            var left = half - clock.Now + (new PackedLease(record).TimeToLive / 2);
            var put = Operation.Put(key, record.Value, expiry: Expiry.At(clock.ReadBucketTime() + left + maxClockDifference));
            _unproposedExpiries.Add((key, proposals.UnproposedCount, half));
            proposals.AddOwn(Transaction.Of(put, new PackedLease(record).Lives));
        }
    }
}
