using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Log;

/// <summary>Turns what the Raft core must persist into writes for the driver, and tracks them until they are durable.</summary>
internal sealed class WriteQueue(ReplicaEffects effects, ReplicaClock clock, long maxWriteBytes, LogIndex storedCommit, EntryId compactedTo)
{
    // The writes, and the Readys whose messages wait for an earlier write, in order.
    private readonly Queue<InFlight> _inFlight = new();
    private ulong _lastToken;

    // The commit index of the last write that carried one.
    private LogIndex _storedCommit = storedCommit;

    // A hard state in which only the commit index changed. It is written with the next write.
    private HardState? _unwrittenHardState;

    /// <summary>The last entry that storage was asked to drop.</summary>
    public EntryId CompactedTo { get; set; } = compactedTo;

    public bool IsEmpty => _inFlight.Count == 0;

    /// <summary>Whether the oldest write has been in flight for at least the given time.</summary>
    public bool IsStalledFor(TimeSpan duration) => _inFlight.TryPeek(out var oldest) && clock.Now - oldest.Since >= duration;

    /// <summary>Whether a write in flight installs the given snapshot.</summary>
    public bool IsInstalling(RaftSnapshot snapshot) => _inFlight.Any(write => write.Ready?.Snapshot == snapshot);

    /// <summary>Emits the writes of a Ready.</summary>
    /// <returns>Whether the Ready must wait for its own writes or earlier ones. <see cref="TryTakeDurable"/> then returns it.</returns>
    public bool Persist(Ready ready)
    {
        _unwrittenHardState = ready.HardState ?? _unwrittenHardState;
        if (ready.MustSync || ready.Snapshot is not null)
        {
            WriteInPieces(ready);
            return true;
        }

        // At most the commit index changed. It need not be durable, because a replica that loses it learns it again.
        if (ready.MessagesAfterAppend.Count == 0 || IsEmpty)
        {
            return false;
        }

        // There is nothing to write, but the messages depend on writes that are still in flight.
        _inFlight.Enqueue(new InFlight(0, ready, clock.Now));
        return true;
    }

    /// <summary>Takes the next Ready that is complete now that the write with the given token, and all before it, are durable.</summary>
    public bool TryTakeDurable(ulong token, [NotNullWhen(true)] out Ready? ready)
    {
        ready = null;
        while (ready is null && _inFlight.TryPeek(out var write) && write.Token <= token)
        {
            ready = _inFlight.Dequeue().Ready;
        }

        return ready is not null;
    }

    /// <summary>Writes the commit index if it has advanced since the last write.</summary>
    public void StoreCommit()
    {
        if (_unwrittenHardState is { } hardState)
        {
            _unwrittenHardState = null;
            Emit(null, new ReplicaWrite(0, hardState, null, default, null, null));
        }
    }

    public void StoreDueTime(WallTime? dueTime) => Emit(null, new ReplicaWrite(0, null, null, default, null, new DueTimeChange(dueTime)));

    /// <summary>Has storage drop the log up to an entry that a durable snapshot covers, unless it already has.</summary>
    public void Compact(EntryId last)
    {
        if (last.Index > CompactedTo.Index)
        {
            CompactedTo = last;
            Emit(null, new ReplicaWrite(0, null, null, default, last, null));
        }
    }

    /// <summary>Splits the write of a Ready into pieces that storage accepts. Only the last piece completes the Ready.</summary>
    private void WriteInPieces(Ready ready)
    {
        var (entries, hardState, snapshot) = (ready.Entries, _unwrittenHardState, ready.Snapshot?.Metadata.LastEntry);
        _unwrittenHardState = null;
        for (var count = CountOfNextPiece(entries.Span); count < entries.Length; count = CountOfNextPiece(entries.Span))
        {
            // Term and vote are written first, because a log must never hold entries of a later term than its hard state. The commit index is written last,
            // because it must never exceed the log. A crash in between leaves only entries that were not acknowledged.
            Emit(null, new ReplicaWrite(0, hardState is { } early ? early with { Commit = _storedCommit } : null, snapshot, entries[..count], null, null));
            entries = entries[count..];
            snapshot = null;
        }

        Emit(ready, new ReplicaWrite(0, hardState, snapshot, entries, null, null));
    }

    private int CountOfNextPiece(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        for (var i = 0; i < entries.Length; i++)
        {
            bytes += entries[i].SizeBytes;
            if (bytes > maxWriteBytes && i > 0)
            {
                return i;
            }
        }

        return entries.Length;
    }

    private void Emit(Ready? ready, ReplicaWrite write)
    {
        write = write with { Token = ++_lastToken };
        _storedCommit = write.HardState?.Commit ?? _storedCommit;
        CompactedTo = write.InstalledSnapshot ?? CompactedTo;
        _inFlight.Enqueue(new InFlight(write.Token, ready, clock.Now));
        effects.Writes.Add(write);
    }

    /// <param name="Token">The token of the write; 0 for a Ready that only waits for the writes before it.</param>
    /// <param name="Ready">The Ready that is complete with this write; null for none.</param>
    /// <param name="Since">When it was queued.</param>
    private readonly record struct InFlight(ulong Token, Ready? Ready, MonotonicTime Since);
}
