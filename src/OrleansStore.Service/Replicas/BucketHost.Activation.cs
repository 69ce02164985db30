using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Engine;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Loads and unloads the replica.</content>
internal sealed partial class BucketHost
{
    // The load in progress. Its result is consumed in a turn, so that only turns touch the host's fields.
    private volatile Task<(OpenedReplica Opened, BucketState State)?>? _loading;

    // The engine's permission to hold the replica. Invariant: set exactly while the replica is loading, is in memory, or has failed to load.
    private IBucketActivation? _activation;

    // Whether only a backup has used the replica since it was loaded.
    private bool _isLoadedForBackup;

    private void BeginActivation()
    {
        State = HostState.Activating;
        _silo.Activate(this);
    }

    /// <summary>Loads the replica. The silo calls this when the bucket reaches the head of the activation queue.</summary>
    /// <returns>A task that completes when the load has succeeded or failed. It never faults.</returns>
    public async Task ActivateAsync()
    {
        var loading = LoadAsync();
        await loading.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);
        _loading = loading;
        Schedule();
    }

    /// <returns>Null if the engine does not let the bucket in.</returns>
    private async Task<(OpenedReplica Opened, BucketState State)?> LoadAsync()
    {
        _activation = await _silo.Gate.EnterAsync(Bucket);
        if (_activation is null || !_silo.Placement.Contains(Bucket))
        {
            return null;
        }

        var opened = await _silo.Storage.OpenAsync(Bucket, _silo.Stopping);
        try
        {
            var state = opened.State.Snapshot is { } snapshot
                ? await LoadAsync(_silo.Storage.Snapshots, snapshot)
                : BucketState.Create(_silo.Options.Limits);

            // Invariant "one writer per replica": do not start while an earlier activation may still hold the claim.
            await opened.Claim.WaitAsync(_silo.Stopping);
            return (opened, state);
        }
        catch
        {
            opened.Log.Close();
            throw;
        }
    }

    /// <returns>False if the loading has not ended.</returns>
    private bool TryEndActivation()
    {
        if (_loading is not { IsCompleted: true } loading)
        {
            return false;
        }

        _loading = null;
        if (loading.IsCanceled)
        {
            GiveUpActivation();
        }
        else if (loading.Exception is { InnerException: var reason } failure)
        {
            if (reason is StoreException passing && (passing.IsTransient || IsTaken(passing)))
            {
                _silo.OnHostNotLoaded(this, passing);
                GiveUpActivation();
            }
            else
            {
                Fail(reason ?? failure);
            }
        }
        else if (loading.GetAwaiter().GetResult() is var (opened, state))
        {
            Start(opened, state);
        }
        else
        {
            GiveUpActivation();
        }

        return true;
    }

    /// <summary>
    /// Returns to the inactive state, because storage is unreachable or the engine refused the bucket. Queued inputs are refused or dropped, and the next input
    /// tries again. Due work is rescheduled, because nothing else would retry it.
    /// </summary>
    private void GiveUpActivation()
    {
        State = HostState.Inactive;
        for (var i = _mailbox.Count; i > 0 && _mailbox.TryPeek(out var input); i--)
        {
            _mailbox.Drop();
            if (input is HostInput.Due)
            {
                _silo.WakeLater(this);
            }

            Process(input);
        }

        LeaveActivation();
    }

    /// <summary>Decodes the state that a snapshot holds.</summary>
    public static async Task<BucketState> LoadAsync(ISnapshotStore snapshots, SnapshotDescriptor descriptor)
    {
        await using var reader = await snapshots.OpenAsync(descriptor, CancellationToken.None);
        var decoder = new StateDecoder();
        var buffer = new byte[StorageOptions.SnapshotBlockBytes];
        int read;
        while ((read = await reader.ReadAsync(buffer, CancellationToken.None)) > 0)
        {
            decoder.Append(buffer.AsSpan(0, read));
        }

        return decoder.Complete();
    }

    /// <remarks>
    /// A lease promise by another process expires one lease duration after its last message, which it sent before this process gained the claim. This process
    /// remembers its own promises (invariant "lease safety").
    /// </remarks>
    private void Start(OpenedReplica opened, BucketState state)
    {
        var stored = opened.State;
        _log = opened.Log;
        _claim = opened.Claim;
        _sendable = state.IsHollow ? null : stored.Snapshot;
        var start = new RaftStartState
        {
            HardState = stored.HardState,
            Compacted = stored.CompactedTo,
            Entries = stored.Entries.ToArray(),
            Applied = stored.Snapshot?.Metadata.Index ?? LogIndex.None,
            Config = stored.Snapshot?.Metadata.Config ?? FoundingConfig(),
            PromisedUntil = Later(_promisedUntil ?? MonotonicTime.Zero, opened.Claim.HeldSince + _silo.Options.Raft.LeaseDuration),
        };
        var snapshot = stored.Snapshot is { } descriptor ? new RaftSnapshot(descriptor.Metadata, descriptor.Metadata.Index.Value) : null;
        _replica = new BucketReplica(
            _silo.Options.ForReplica(Id, Priority()), WithKnownCommit(start), state, snapshot, StoredTimes.ToWallTime(stored.DueTime), _silo.ForkRandom(),
            _silo.ReadTime()) { LeftUpTo = _leftUpTo };
        _promisedUntil = null;
        State = HostState.Active;
        (_seen, _seenPlacement, _filledAt) = (null, null, LogIndex.None);
        ApplyClusterView(_replica);
        _silo.Metrics.CountActivation();
        _silo.OnHostActivated(this);
    }

    private static MonotonicTime Later(MonotonicTime one, MonotonicTime other) => one > other ? one : other;

    /// <summary>Raises the commit index to the snapshot's index, because a snapshot covers only committed entries.</summary>
    private static RaftStartState WithKnownCommit(RaftStartState start) =>
        start.HardState.Commit >= start.Applied
            ? start
            : new RaftStartState
            {
                HardState = start.HardState with { Commit = start.Applied },
                Compacted = start.Compacted,
                Entries = start.Entries,
                Applied = start.Applied,
                Config = start.Config,
                PromisedUntil = start.PromisedUntil,
            };

    // Every replica of a bucket starts from the same configuration, regardless of later changes to datacenters or the ring. Otherwise two replicas could each
    // lead their own group. A replica that is not a founder is not a member of this configuration, so it neither campaigns nor votes until a leader has brought
    // it up to date.
    private GroupConfig FoundingConfig() =>
        GroupConfig.Create(_silo.Placement.FoundersOf(Bucket).ToArray().Select(datacenter => _silo.FounderOf(Bucket, datacenter)));

    /// <summary>The rank in the campaign order; the last rank if the bucket is about to leave this datacenter.</summary>
    private int Priority()
    {
        var ring = _silo.Placement.DatacentersOf(Bucket);
        var place = ring.IndexOf(_silo.Local);
        return place >= 0 ? place : ring.Length;
    }

    /// <summary>
    /// Unloads the bucket even if it is awake. Pending writes still become durable, and the next activation reads them. Pending requests end with an unknown
    /// outcome.
    /// </summary>
    private void Leave()
    {
        if (_replica is { } replica)
        {
            _blockedWrites.Clear();
            LoseReplies();
            Deactivate(replica);

            // The bucket may not have finished the due work for which it was woken.
            _silo.OnWakeAtChanged(this);
        }
    }

    /// <summary>
    /// Ends this activation after a storage error. If another process of the datacenter has taken the bucket, it is unloaded and may come back. Any other error
    /// fails the replica permanently.
    /// </summary>
    private void UnloadOrFail(StoreException reason)
    {
        if (IsTaken(reason))
        {
            _silo.OnHostTaken(this);
            Leave();
        }
        else
        {
            Fail(reason);
        }
    }

    // A single-process datacenter cannot lose a bucket legitimately. Fencing then means an operational error, and reopening would make two processes fence each
    // other forever.
    private bool IsTaken(StoreException reason) => reason.Code == ErrorCode.WriterFenced && _silo.Gate.IsShared;

    private void Deactivate(BucketReplica replica)
    {
        _promisedUntil = replica.PromisedUntil;
        EndMove();
        LeaveFollowers(replica);
        Array.ForEach(_silo.Cuts.Marks, mark => mark.DropIfReloadable(Bucket));
        _seenMarks = null;
        _replica = null;
        _asleepSince = null;
        _log!.Close();
        _log = null;
        _claim = null;
        _mailbox.Trim();
        State = HostState.Inactive;
        _silo.OnHostDeactivated(this);
        LeaveActivation();
    }

    private void LeaveActivation()
    {
        var activation = _activation;
        _activation = null;
        activation?.Leave();
    }
}
