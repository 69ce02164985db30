using System.Runtime.InteropServices;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>The stored log of one bucket and the claim on it. It queues the writes that storage cannot accept yet. Used only in the bucket's turns.</summary>
internal sealed class LogWriter(
    BucketId bucket, Mailbox mailbox, SiloStorage storage, IActivationGate gate, SiloClock clock, StoredLogReader reader, RetentionBudget budget)
{
    // Writes that storage could not accept yet, in order. Invariant: while this is not empty, later writes queue behind them.
    private readonly Queue<ReplicaWrite> _blocked = new();
    private IReplicaLog? _log;

    // The ownership lease that allows this activation to send and serve. Invariant: not null while a replica is in memory.
    private IReplicaClaim? _claim;

    // The last hard state that storage has accepted.
    private HardState _hardState;

    // The share of this bucket in the budget. It also counts while the bucket is unloaded, because the entries stay on disk.
    private long _retainedBytes;

    /// <summary>Identifies the activation that opened the log last.</summary>
    public WriterEpoch Writer { get; private set; }

    /// <summary>Whether no other activation of this replica can be acting now (invariant "one writer per replica").</summary>
    public bool HoldsClaim => HoldsClaimAt(clock.Now);

    /// <summary>The claim of this activation, which any thread may check; null while the log is closed.</summary>
    public IReplicaClaim? Claim => _claim;

    public bool HasBlockedWrites => _blocked.Count > 0;

    /// <summary>As <see cref="HoldsClaim"/>, for a caller that has just read the clock.</summary>
    public bool HoldsClaimAt(MonotonicTime now) => _claim is { } claim && claim.IsHeldAt(now);

    public void Open(OpenedReplica opened) => (_log, _claim, Writer, _hardState) = (opened.Log, opened.Claim, opened.Log.Writer, opened.State.HardState);

    /// <summary>Stores that the applied entries are committed, so that the next activation shows no older state. Call it just before closing.</summary>
    /// <remarks>If storage refuses the write, that activation learns the commit index from its leader, as after a crash.</remarks>
    public void StoreCommit(LogIndex applied)
    {
        if (applied > _hardState.Commit)
        {
            _log!.TryAppend(new LogAppend { HardState = _hardState with { Commit = applied } }, token: 0);
        }
    }

    /// <summary>Gives up the claim and drops the blocked writes. Writes that storage has accepted still become durable.</summary>
    public void Close()
    {
        var log = _log;
        (_log, _claim) = (null, null);
        _blocked.Clear();
        log?.Close();
        if (gate.IsShared)
        {
            // Another silo may load the bucket next.
            ReleaseBudget();
        }
    }

    /// <summary>Stops counting the retained log of a bucket that leaves this process.</summary>
    public void ReleaseBudget()
    {
        if (_retainedBytes > 0)
        {
            budget.Update(_retainedBytes, 0);
            _retainedBytes = 0;
        }
    }

    /// <summary>Starts the reads that a replica has requested for lagging members, and accounts for the log that it retains for them.</summary>
    public void ServeLaggingMembers(BucketReplica replica)
    {
        var retained = replica.RetainedLog;
        retained.IsEnabled |= replica.State.HasTables || replica.IsWitness;
        if (retained.Bytes != _retainedBytes)
        {
            retained.AllowedBytes = budget.Update(_retainedBytes, retained.Bytes);
            _retainedBytes = retained.Bytes;
        }

        while (retained.Reads.TryTake(out var read))
        {
            retained.Reads.WindowBytes = budget.WindowBytes;
            reader.Read(_log!, read, mailbox);
        }
    }

    /// <summary>Passes writes to storage, or queues them.</summary>
    /// <returns>The error with which the replica must stop; null if there is none.</returns>
    public StoreException? Append(List<ReplicaWrite> writes)
    {
        StoreException? failure = null;
        for (var i = 0; i < writes.Count && failure is null; i++)
        {
            if (HasBlockedWrites || !TryAppend(writes[i], freesSpace: false, out failure))
            {
                _blocked.Enqueue(writes[i]);
            }
        }

        return failure;
    }

    /// <summary>Passes the blocked writes to storage, as far as it accepts them now.</summary>
    /// <param name="blocksMove">Whether a move waits for them. A leader proposes none before its election, a new level or a split has committed.</param>
    /// <returns>The error with which the replica must stop; null if there is none.</returns>
    public StoreException? RetryBlocked(bool blocksMove)
    {
        // Entries that a snapshot or a compaction has made obsolete are queued ahead of the write that frees their space.
        var freesSpace = HasBlockedWrites && (blocksMove || _blocked.Any(static write => write.InstalledSnapshot is not null || write.CompactedTo is not null
            || MemoryMarshal.ToEnumerable(write.Entries).Any(MovesBucket)));
        StoreException? failure = null;
        while (failure is null && _blocked.TryPeek(out var write) && TryAppend(write, freesSpace || IsMembership(write), out failure))
        {
            _blocked.Dequeue();
        }

        return failure;
    }

    // A bucket must be able to leave a full disk. That takes a leader and a few changes of the members.
    private static bool MovesBucket(Entry entry) => entry is { Type: EntryType.ConfigChange } or { Data.Span: [_, (byte)CommandKind.SetStateless, ..] };

    private static bool IsMembership(in ReplicaWrite write) => MemoryMarshal.ToEnumerable(write.Entries)
        .All(static entry => MovesBucket(entry) || entry.Data.Span is [] or [_, (byte)CommandKind.RaiseFeatureLevel or (byte)CommandKind.SetPolicy, ..]);

    /// <returns>False if the write must wait for queue capacity or disk space.</returns>
    private bool TryAppend(in ReplicaWrite write, bool freesSpace, out StoreException? failure)
    {
        failure = null;
        var status = _log!.TryAppend(
            new LogAppend
            {
                HardState = write.HardState,
                InstalledSnapshot = write.InstalledSnapshot,
                Entries = write.Entries,
                CompactedTo = write.CompactedTo,
                MakesRoom = freesSpace,
                IsMembership = freesSpace && IsMembership(write),
                DueTime = write.DueTime is { } due ? StoredTimes.ToDueTime(due.At) : null,
            },
            write.Token);
        switch (status)
        {
            case AppendStatus.Queued:
                _hardState = write.HardState ?? _hardState;
                return true;
            case AppendStatus.Throttled or AppendStatus.DiskFull:
                return false;
            case AppendStatus.Fenced when gate.IsShared:
                // The claim ended with the writer, so the rest of the turn sends nothing.
                mailbox.Post(new HostInput.Fenced(Writer));
                return true;
            default:
                // A newer activation owns the storage, or storage has failed. This activation must stop (invariants "one writer per replica" and "a failed
                // fsync is final").
                failure = storage.Failure ?? new StoreException(ErrorCode.WriterFenced, $"The storage refused a write of bucket {bucket}: {status}.");
                return true;
        }
    }
}
