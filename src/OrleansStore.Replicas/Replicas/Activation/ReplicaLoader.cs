using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Reads the replica of one bucket from storage in the background, and holds the engine's permission to keep it in memory.</summary>
/// <remarks>The result is consumed in a turn, so that only turns change the state of the host.</remarks>
internal sealed class ReplicaLoader(
    BucketId bucket, Mailbox mailbox, IActivationGate gate, SiloTopology topology, SiloStorage storage, SnapshotLoader snapshots, LogReplayer replayer,
    WorkGroup work, BucketLimits limits, ReplicaBudget budget)
{
    private volatile Task<StoredReplica?>? _finished;

    // Invariant: set exactly while the replica is loading, is in memory, or has failed to load.
    private IBucketActivation? _permission;

    public BucketId Bucket => bucket;

    /// <summary>The activation that has permitted the load, if the engine passes requests through its activations.</summary>
    public IRequestActor? Actor => _permission as IRequestActor;

    /// <summary>Whether the next load leaves out the tables, and so gives a log-only replica. Set it before the load is queued.</summary>
    public bool SkipsTables { get; set; }

    /// <summary>Whether a message of another member causes the next load. Set it before the load is queued.</summary>
    public bool IsForPeer { get; set; }

    /// <summary>Whether a load has ended and its result has not been taken.</summary>
    public bool HasResult => _finished is not null;

    // Every replica of a bucket starts from the same configuration, regardless of later changes to datacenters or the ring. Otherwise two replicas could each
    // lead their own group. A replica that is not a founder is not a member of this configuration, so it neither campaigns nor votes until a leader has brought
    // it up to date.
    private GroupConfig FoundingConfig => topology.Placement.IsChild(bucket)
        ? GroupConfig.Empty
        : GroupConfig.Create(topology.Placement.FoundersOf(bucket).ToArray().Select(datacenter => topology.FounderOf(bucket, datacenter)));

    /// <summary>Loads the replica and schedules a turn. <see cref="ActivationQueue"/> calls this.</summary>
    /// <returns>A task that completes when the load has succeeded or failed. It never faults.</returns>
    public async Task RunAsync()
    {
        var loading = LoadAsync();
        await loading.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);
        _finished = loading;
        mailbox.Schedule();
    }

    /// <summary>Takes the result of a load that has ended. Both values are null if the load was cancelled, or refused by the engine or the budget.</summary>
    public (StoredReplica? Replica, Exception? Error) TakeResult()
    {
        var loading = _finished!;
        _finished = null;
        return loading.IsCompletedSuccessfully ? (loading.GetAwaiter().GetResult(), null) : (null, loading.Exception?.InnerException ?? loading.Exception);
    }

    /// <summary>Tells the engine that the bucket is no longer in memory.</summary>
    public void ReleasePermission()
    {
        var permission = _permission;
        _permission = null;
        permission?.Leave();
    }

    private async Task<StoredReplica?> LoadAsync()
    {
        _permission = await gate.EnterAsync(bucket);
        if (_permission is null || !topology.Placement.Contains(bucket) || !budget.MayLoad(IsForPeer))
        {
            return null;
        }

        var opened = await storage.Opened.OpenRecentAsync(bucket, replayer.MaxLoadedBytes, work.Stopping);
        var (state, applied) = (BucketState.Create(limits), LogIndex.None);
        try
        {
            if (SkipsTables && opened.State.Snapshot is { TableMark: not 0 } damaged)
            {
                (state, applied) = ((await SnapshotContent.ReadResidentAsync(storage.Opened.Snapshots, damaged)).State.ToLogOnly(), damaged.Metadata.Index);
            }
            else if (opened.State.Snapshot is { } snapshot)
            {
                (state, snapshot) = await snapshots.LoadAsync(snapshot);
                opened = opened with { State = opened.State with { Snapshot = snapshot } };
                applied = snapshot.Metadata.Index;
            }

            var stored = await replayer.RunAsync(new StoredReplica(opened, state, applied, opened.State.Snapshot?.Metadata.Config ?? FoundingConfig));

            // Invariant "one writer per replica": do not start while an earlier activation may still hold the claim.
            await opened.Claim.WaitAsync(work.Stopping);
            return stored;
        }
        catch
        {
            state.Tables.Release();
            opened.Log.Close();
            throw;
        }
    }
}
