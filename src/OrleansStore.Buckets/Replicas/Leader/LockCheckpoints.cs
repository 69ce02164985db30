using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Carries the remaining time of silent lock owners from one leader to the next, so that leader changes do not renew it.</summary>
/// <remarks>
/// <para>The leader writes a <see cref="LockCheckpoint"/> for a queue entry whose owner is silent. Every replica notes on its own monotonic clock when it
/// applied the checkpoint, and counts from there if it becomes the leader. A checkpoint is applied after it was computed, so that deadline is never earlier
/// than the one of the leader that wrote it. No wall clock is involved.</para>
/// <para>A checkpoint must not outlive a later promise. The leader therefore answers a keep-alive only after the checkpoint is deleted in the log.</para>
/// </remarks>
internal sealed class LockCheckpoints
{
    // On every replica, by the key of the checkpoint. Checkpoints that came with a snapshot have no entry.
    private readonly Dictionary<StoreKey, MonotonicTime> _deadlines = [];

    // The remaining fields hold for one term of this leader, by queue entry.
    private readonly RecordDeadlines _due = new();
    private readonly HashSet<StoreKey> _unproposed = [];
    private readonly Dictionary<StoreKey, LogIndex> _proposedThrough = [];

    /// <summary>Notes the deadline of a checkpoint that was written, or forgets one that was deleted. Ignores other changes.</summary>
    public void Observe(in ChangeEvent change, MonotonicTime now)
    {
        if (!LockCheckpoint.IsCheckpoint(change.Record))
        {
            return;
        }

        var key = new StoreKey(change.Record.Namespace, change.Record.Key);
        if (change.Kind == ChangeKind.Put)
        {
            // No keep-alive was answered since an earlier checkpoint that was not deleted. Keeping its deadline stops the delays from adding up.
            var deadline = now + LockCheckpoint.RemainingOf(change.Record);
            _deadlines[key] = _deadlines.TryGetValue(key, out var earlier) && earlier < deadline ? earlier : deadline;
        }
        else
        {
            _deadlines.Remove(key);
        }
    }

    /// <summary>Forgets the deadlines of all checkpoints, because a snapshot may have replaced them with later ones.</summary>
    public void ObserveSnapshot() => _deadlines.Clear();

    /// <summary>Forgets the schedule of an earlier term.</summary>
    public void BeginTerm()
    {
        _due.Clear();
        _unproposed.Clear();
        _proposedThrough.Clear();
    }

    /// <summary>Returns the deadline that a new leader inherits for a queue entry, or null if the entry has no checkpoint.</summary>
    public MonotonicTime? FindDeadline(RecordReader records, StoreKey place, MonotonicTime now)
    {
        var key = LockCheckpoint.KeyOf(place);
        return records.TryGet(key, out var checkpoint) ? _deadlines.GetValueOrDefault(key, now + LockCheckpoint.RemainingOf(checkpoint)) : null;
    }

    /// <summary>Sets when the next checkpoint of a queue entry is due.</summary>
    public void Schedule(StoreKey place, MonotonicTime due)
    {
        _due.Remove(place);
        _due.Extend(place, due);
    }

    /// <summary>Forgets a queue entry that was deleted.</summary>
    public void Remove(StoreKey place)
    {
        _due.Remove(place);
        _unproposed.Remove(place);
        _proposedThrough.Remove(place);
    }

    /// <summary>Returns queue entries whose checkpoint the caller must propose with the next flush, or null if none is due.</summary>
    /// <param name="now">The time.</param>
    /// <param name="next">When their next checkpoint is due if they stay silent.</param>
    public List<StoreKey>? TakeDue(MonotonicTime now, MonotonicTime next)
    {
        if (_due.FindOver(now, StoreLimits.MaxOperations) is not { } due)
        {
            return null;
        }

        foreach (var place in due)
        {
            Schedule(place, next);
            _unproposed.Add(place);
        }

        return due;
    }

    /// <summary>Notes that the checkpoints from <see cref="TakeDue"/> are in the log at or before an index, or were refused.</summary>
    public void ObserveProposals(LogIndex last)
    {
        foreach (var place in _unproposed)
        {
            _proposedThrough[place] = last;
        }

        _unproposed.Clear();
    }

    /// <summary>Whether a queue entry has a checkpoint, or may get one from a proposal that is not applied yet.</summary>
    public bool MayExist(RecordReader records, StoreKey place, LogIndex applied) =>
        _unproposed.Contains(place) || _proposedThrough.GetValueOrDefault(place) > applied || records.TryGet(LockCheckpoint.KeyOf(place), out _);
}
