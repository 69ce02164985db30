using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Expires the leases that this bucket owns.</content>
/// <remarks>
/// <para>A keep-alive is a linearizable read that writes no log, as long as only the leader's memory holds the deadline. The leader writes the deadline as
/// the expiry of the lease's record when half of the time passed in silence, before the bucket sleeps, and when it begins to lead. So the lease of a dead
/// client ends however often leaders change.</para>
/// <para>
/// Once the expiry is proposed, a keep-alive must cancel it in the log and is answered from the resulting state. Either the lease expired first, or that expiry
/// never takes effect.
/// </para>
/// </remarks>
public sealed partial class BucketReplica
{
    // The time at which half of the time to live is over, for each lease whose expiry is neither logged nor proposed.
    private readonly RecordDeadlines _leaseDeadlines = new();

    // The leases whose expiry the next flush proposes, with the index among the proposals and the time at which half of the time to live is over.
    private readonly List<(StoreKey Lease, int Place, MonotonicTime Half)> _unproposedLeaseEnds = [];

    // The log index of each expiry that is not applied yet, and the half of its time to live. A keep-alive earlier in the log does not cancel it.
    private readonly Dictionary<StoreKey, (LogIndex Index, MonotonicTime Half)> _leaseEndsUnderWay = [];

    // Leases that this leader took over without a written end. It writes their ends at once, because its term may be shorter than half of their time.
    private readonly Queue<StoreKey> _inheritedLeases = new();

    private void InheritLeases()
    {
        _leaseDeadlines.Clear();
        _leaseEndsUnderWay.Clear();
        _inheritedLeases.Clear();
        if (_state.LeaseCount == 0)
        {
            return;
        }

        foreach (var lease in _state.ReadLeases().Where(static lease => lease.EndsAt is null))
        {
            ExtendLease(lease);
            _inheritedLeases.Enqueue(lease.Key);
        }
    }

    private void ExtendLease(PackedLease lease)
    {
        if (lease.EndsAt is null)
        {
            _leaseDeadlines.Extend(lease.Key, _time.Now + (lease.TimeToLive / 2));
        }
        else
        {
            _leaseDeadlines.Remove(lease.Key);
        }
    }

    private void ObserveLease(in ChangeEvent change)
    {
        var key = new StoreKey(change.Record.Namespace, change.Record.Key);
        if (!LeaseId.IsLease(key))
        {
            return;
        }

        if (change.Kind == ChangeKind.Put)
        {
            if (!(_leaseEndsUnderWay.TryGetValue(key, out var end) && _applied < end.Index))
            {
                ExtendLease(new PackedLease(change.Record));
            }
        }
        else
        {
            // An expiry that is still under way will fail its guard. It must not keep the next lease with this id from getting a deadline.
            _leaseDeadlines.Remove(key);
            _leaseEndsUnderWay.Remove(key);
        }
    }

    private void KeepLease(ulong token, ReadRequest read, LeaseId id)
    {
        if (TryKeepLeases(token, read, [id]))
        {
            Reply(token, _state.Records.TryGet(id.Key, out var record) ? record.ToRecord() : null);
        }
    }

    private void KeepLeases(ulong token, ReadRequest read, ImmutableArray<LeaseId> ids)
    {
        if (TryKeepLeases(token, read, ids))
        {
            TimeSpan[] times = [.. ids.Select(id => _state.Records.TryGet(id.Key, out var record) ? new PackedLease(record).TimeToLive : TimeSpan.Zero)];
            Reply(token, LeaseState.OfKept(read.Key, _state.Revision, times));
        }
    }

    /// <summary>Renews leases for their full time to live.</summary>
    /// <returns>Whether the keep-alive can be answered now. If a lease has an expiry in the log, that must be cancelled through the log first.</returns>
    private bool TryKeepLeases(ulong token, ReadRequest read, ImmutableArray<LeaseId> ids)
    {
        if (!LeadsLocks())
        {
            Refuse(token, read, Refusal.NotLeader);
            return false;
        }

        List<PackedLease>? ending = null;
        foreach (var id in ids)
        {
            if (!_state.Records.TryGet(id.Key, out var record))
            {
                continue;
            }

            var lease = new PackedLease(record);
            if (_leaseDeadlines.EndOf(id.Key) is not null)
            {
                ExtendLease(lease);
            }
            else if (ending?.Exists(other => other.Key == lease.Key) != true)
            {
                (ending ??= []).Add(lease);
            }
        }

        if (ending is null)
        {
            return true;
        }

        var takeBack = new Transaction(
            [.. ending.Select(static lease => lease.Lives)], [.. ending.Select(static lease => Operation.Put(lease.Key, lease.Record.Value))]);
        Enqueue(token, read, new TransactionCommand(ReadBucketTime(), default, takeBack));
        return false;
    }

    /// <summary>Returns how long a lease lives without further keep-alives, or null if that is unknown or this bucket does not own the lease.</summary>
    private TimeSpan? RemainingTimeOf(LeaseId id)
    {
        if (!LeadsLocks() || !_state.Records.TryGet(id.Key, out var record))
        {
            return null;
        }

        var lease = new PackedLease(record);
        var left = (_leaseDeadlines.EndOf(id.Key) ?? (lease.EndsAt is null ? HalfOfProposedEnd(id.Key) : null)) is { } half
            ? half - _time.Now + (lease.TimeToLive / 2)
            : lease.EndsAt - ReadBucketTime() - _options.MaxClockDifference;
        return left < TimeSpan.Zero ? TimeSpan.Zero : left;
    }

    private MonotonicTime? HalfOfProposedEnd(StoreKey key) =>
        _unproposedLeaseEnds.FindIndex(end => end.Lease == key) is >= 0 and var index ? _unproposedLeaseEnds[index].Half
        : _leaseEndsUnderWay.TryGetValue(key, out var proposed) ? proposed.Half
        : null;

    /// <summary>Writes the ends of inherited leases and of those that were silent for half of their time. Before the bucket sleeps, it writes all.</summary>
    private void WriteLeaseEnds(bool isBeforeSleep)
    {
        if (_core.Role != RaftRole.Leader || !LeadsLocks())
        {
            return;
        }

        _leaseDeadlines.FindOver(isBeforeSleep ? MonotonicTime.Never : _time.Now, StoreLimits.MaxOperations)?.ForEach(WriteLeaseEnd);
        while (_unproposedLeaseEnds.Count < StoreLimits.MaxOperations && _inheritedLeases.TryDequeue(out var key))
        {
            WriteLeaseEnd(key);
        }
    }

    private void WriteLeaseEnd(StoreKey key)
    {
        if (_leaseDeadlines.EndOf(key) is not { } half)
        {
            return;
        }

        _leaseDeadlines.Remove(key);
        if (_state.Records.TryGet(key, out var record))
        {
            var left = half - _time.Now + (new PackedLease(record).TimeToLive / 2);
            var end = Operation.Put(key, record.Value, expiry: Expiry.At(ReadBucketTime() + left + _options.MaxClockDifference));
            var command = new TransactionCommand(ReadBucketTime(), default, Transaction.Of(end, new PackedLease(record).Lives));
            _unproposedLeaseEnds.Add((key, _unproposed.Count, half));
            _unproposed.Add((new PendingProposal(0, null, Term.None), CommandCodec.Encode(command)));
        }
    }

    /// <summary>Records the log indexes of the proposed expiries. Those that were not appended are scheduled again.</summary>
    private void RecordProposedLeaseExpiries(ProposeResult result)
    {
        if (_unproposedLeaseEnds.Count == 0)
        {
            return;
        }

        foreach (var (key, end) in _leaseEndsUnderWay)
        {
            if (end.Index <= _applied)
            {
                _leaseEndsUnderWay.Remove(key);
            }
        }

        foreach (var (key, place, half) in _unproposedLeaseEnds)
        {
            if (result.Status == ProposeStatus.Appended)
            {
                _leaseEndsUnderWay[key] = (result.FirstEntry.Index + (ulong)place, half);
            }
            else if (_lockTerm != Term.None)
            {
                // Keep the original deadline, because the owner was promised this time.
                _leaseDeadlines.Extend(key, half);
            }
        }

        _unproposedLeaseEnds.Clear();
    }
}
