using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>Graceful shutdown: hands over leadership and finishes the requests in flight before the storage is closed.</content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan StopPollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Stops taking requests, hands leadership over to datacenters that can be reached, and waits for what is in flight.</summary>
    /// <param name="patience">How long to wait. Requests that are still in flight then end with an unknown outcome.</param>
    /// <returns>Whether everything finished.</returns>
    public async Task<bool> StopAsync(TimeSpan patience)
    {
        PrepareToStop();
        _isStopping = true;
        MayLead = false;
        _watches.Stop();
        RefreshClusterView();
        PostToActive(new HostInput.Resign());

        // Raft thesis, section 3.10: a transfer that has not happened within an election timeout will not happen.
        var (end, endOfHandOver) = (Now + patience, Now + (Options.Raft.TickInterval * Options.Raft.ElectionTimeoutTicks));
        while (Now < end && (!_calls.IsEmpty || (Now < endOfHandOver && LeadsForAnother())))
        {
            await Task.Delay(StopPollInterval, _environment.Time);
        }

        return _calls.IsEmpty;
    }

    /// <summary>Unloads a bucket in any state, for an engine that moves the bucket's actor elsewhere. Requests in flight end with an unknown outcome.</summary>
    /// <param name="bucket">The bucket; one that is not in memory stays as it is.</param>
    /// <returns>Completes when its log is closed, or immediately if the silo was not started.</returns>
    public Task CloseAsync(BucketId bucket)
    {
        if (!_hosts.TryGetValue(bucket, out var host))
        {
            return Task.CompletedTask;
        }

        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Post(new HostInput.Leave(done));
        return done.Task;
    }

    /// <summary>Reports that a datacenter has a new incarnation. Hibernating buckets are woken, a few at a time, so that their groups add it.</summary>
    public void OnMembersChanged()
    {
        RefreshClusterView();
        WakeForMembers();
    }

    private void WakeForMembers()
    {
        if (_storage is not { } storage)
        {
            // Start wakes them.
            return;
        }

        var stored = storage.ListBuckets().Select(summary => summary.Bucket).ToHashSet();
        foreach (var bucket in Placement.AllBuckets)
        {
            // A replica that is not a founder and has never heard from a leader cannot wake its group. Another replica must do that.
            if (Members.Current(Local) == FounderOf(bucket, Local) || stored.Contains(bucket))
            {
                _moveWaker.OnMembersChanged(bucket, hasLog: stored.Contains(bucket));
            }
        }
    }

    /// <summary>Wakes a bucket of this process that has due work. It campaigns if it has no leader.</summary>
    public void Wake(BucketId bucket) => HostOf(bucket)?.Post(new HostInput.Due());

    /// <summary>
    /// Reloads the due times of the buckets from storage, because another process that shares it may have written them and stopped. Loaded buckets keep their
    /// due times.
    /// </summary>
    /// <exception cref="StoreException">The storage cannot be reached.</exception>
    public async Task RefreshDueTimesAsync()
    {
        if (_storage is not { } storage)
        {
            return;
        }

        await storage.RefreshAsync(_stopping.Token);
        foreach (var summary in storage.ListBuckets())
        {
            if (!_active.ContainsKey(summary.Bucket))
            {
                Schedule(summary.Bucket, StoredTimes.ToWallTime(summary.DueTime));
            }
        }
    }

    /// <summary>
    /// Whether every local replica votes in its group, and its predecessor no longer does. A joining datacenter has then joined, and the store can lose another
    /// one. Buckets that are moving away count as long as their groups depend on this datacenter. Poll until it returns true.
    /// </summary>
    public bool VotesEverywhere() => CountSettled().IsComplete;

    /// <summary>Counts the buckets with a local replica, and those that meet the condition of <see cref="VotesEverywhere"/>.</summary>
    public JoinProgress CountSettled()
    {
        var stored = ListStoredCommits();
        var (settled, total) = (0, 0);
        foreach (var bucket in ListOwnBuckets().Union(ListCountedOn()))
        {
            total++;
            settled += IsSettledOrUnneeded(bucket, stored) ? 1 : 0;
        }

        // After a topology change, the groups that still depend on this datacenter are known only after the first move check.
        return new JoinProgress(settled, Placement.HasChanged && Moves is null ? Math.Max(total, settled + 1) : total);
    }

    /// <summary>Ends the silo. Its storage may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        if (_timer is { } timer)
        {
            await timer.DisposeAsync();
        }

        _watches.Stop();
        await _stopping.CancelAsync();
        foreach (var sending in _sendings.Values)
        {
            sending.End(isDelivered: false);
        }

        foreach (var reception in _receptions.Values)
        {
            reception.Cancel();
        }

        // Ticks no longer expire these queries, and background work waits for them.
        foreach (var query in _positionQueries.Values)
        {
            query.End();
        }

        await Task.WhenAll(_background.Keys);
        Metrics.Dispose();
        _watches.Dispose();
        _stopping.Dispose();
        foreach (var call in _calls.Values)
        {
            call.Completion.TrySetResult(new Engine.CallResult(Engine.CallStatus.Lost));
        }
    }

    private IEnumerable<BucketId> ListOwnBuckets() =>
        Placement.AllBuckets.Where(bucket => Placement.DatacentersOf(bucket).Contains(Local));

    private Dictionary<BucketId, LogIndex> ListStoredCommits() =>
        (_storage?.ListBuckets() ?? []).ToDictionary(summary => summary.Bucket, summary => summary.HardState.Commit);

    /// <summary>Whether this datacenter votes in a bucket's group, or is not needed by it.</summary>
    private bool IsSettledOrUnneeded(BucketId bucket, Dictionary<BucketId, LogIndex> stored) => Placement.DatacentersOf(bucket).Contains(Local)
        ? IsSettled(bucket, stored)
        : Moves is not null && (!_countedOn.Contains(bucket) || FindFinalConfig(bucket, stored) is not null);

    // The result for an earlier topology is obsolete, and its buckets may be deleted.
    private HashSet<BucketId> ListCountedOn() => Moves is null ? [] : _countedOn;

    private bool IsSettled(BucketId bucket, Dictionary<BucketId, LogIndex> stored) =>
        FindVotingConfig(bucket, stored) is { } config
        && (!Placement.HasChanged || (StatusOf(bucket) is not { HasNewerConfig: true } && KnownVoters.Pack(config.Voters) != 0
            && IsWhereItShouldBe(bucket, config)));

    /// <summary>The voters of a bucket's group, packed as in <see cref="ReplicaPosition.Voters"/>.</summary>
    private ulong VotersOf(BucketId bucket, Dictionary<BucketId, LogIndex> stored) =>
        FindVotingConfig(bucket, stored) is { } config && StatusOf(bucket) is not { HasNewerConfig: true } ? KnownVoters.Pack(config.Voters) : 0;

    /// <summary>As <see cref="FindFinalConfig"/>. After a change of the topology it also answers for an unused bucket, so that this can stay asleep.</summary>
    private GroupConfig? FindVotingConfig(BucketId bucket, Dictionary<BucketId, LogIndex> stored) =>
        FindFinalConfig(bucket, stored) ?? (Placement.HasChanged ? _moveWaker.FindUnusedConfig(bucket, hasLog: stored.ContainsKey(bucket)) : null);

    /// <summary>The configuration of a bucket's group, if the local replica votes in it and it is durably committed; otherwise null.</summary>
    private GroupConfig? FindFinalConfig(BucketId bucket, Dictionary<BucketId, LogIndex> stored)
    {
        // A joint configuration also needs a majority of the old members, which include the lost replica (Raft thesis, section 4.3).
        if (StatusOf(bucket) is not { Config: { IsJoint: false } config } status || !config.IsVoter(Members.Current(Local)))
        {
            return null;
        }

        // A commit index that is only in memory is lost in a crash, and the configuration would be joint again.
        return stored.GetValueOrDefault(bucket) >= status.ConfigIndex ? config : null;
    }

    private bool IsWhereItShouldBe(BucketId bucket, GroupConfig config)
    {
        var placement = Placement;
        var ring = placement.DatacentersOf(bucket);
        foreach (var datacenter in ring)
        {
            if (!config.Voters.Any(voter => voter.Datacenter == datacenter.Value))
            {
                return false;
            }
        }

        var witness = placement.LayoutOf(bucket).Witness;
        return MembershipStep.HasNoOther(config, ring, placement.LearnersOf(bucket))
            && StatusOf(bucket)?.Stateless.IsSettled(config, config.Voters.FirstOrDefault(voter => voter.Datacenter == witness.Value)) != false;
    }

    // Whether this datacenter leads a bucket that a reachable datacenter could lead instead.
    private bool LeadsForAnother() =>
        _active.Values.Any(host => host is { IsAwake: true, LastStatus.Role: RaftRole.Leader } && SuccessorFor(host.Bucket) is not null);

    /// <summary>
    /// The first other datacenter in ring order that is reachable and votes in the bucket's group, preferring one with free capacity. Null if there is none.
    /// </summary>
    internal ReplicaId? SuccessorFor(BucketId bucket)
    {
        ReplicaId? found = null;
        var config = StatusOf(bucket)?.Config;
        foreach (var datacenter in LeadersOf(bucket))
        {
            if (datacenter == Local || !IsReachable(datacenter) || config?.IsVoter(Members.Current(datacenter)) == false)
            {
                continue;
            }

            if (HasRoom(datacenter))
            {
                return Members.Current(datacenter);
            }

            found ??= Members.Current(datacenter);
        }

        return found;
    }

    /// <summary>The datacenters that are to lead a bucket, in their order: its voters without the witness.</summary>
    internal ReadOnlySpan<DatacenterId> LeadersOf(BucketId bucket)
    {
        var placement = Placement;
        return placement.DatacentersOf(bucket)[..^(placement.LayoutOf(bucket).Witness == DatacenterId.None ? 0 : 1)];
    }
}
