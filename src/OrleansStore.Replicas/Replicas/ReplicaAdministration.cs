using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Health;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas;

/// <summary>Performs the operations of an operator on a replica in this process. It reads and changes the replica only in the turns of its host.</summary>
internal sealed class ReplicaAdministration : IBucketAdministration
{
    // The share of the timeout that an operation may use. The rest is for the response.
    private const double TimeoutShare = 0.8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan MinTurnTimeout = TimeSpan.FromMilliseconds(250);

    // Only a leader answers a linearizable read. The key need not exist.
    private static readonly StoreKey ProbeKey = StoreKey.FromText("leader");

    private readonly BucketSilo _silo;
    private readonly BucketId _bucket;
    private readonly PlacementMap _placement;

    /// <exception cref="StoreException">The bucket does not exist, or has no replica in this datacenter.</exception>
    public ReplicaAdministration(BucketSilo silo, BucketId bucket)
    {
        (_silo, _bucket, _placement) = (silo, bucket, silo.Placement);
        if (!_placement.Contains(bucket) || (_placement.IsNewChild(bucket) && !silo.Topology.Children.Exists(bucket)))
        {
            throw _placement.In(bucket.Keyspace) is { BucketCount.Value: var count }
                ? new StoreException(ErrorCode.NotFound, $"Bucket {bucket.Number} does not exist. The keyspace has the buckets 0 to {count - 1}.")
                : new StoreException(ErrorCode.KeyspaceNotFound, $"The keyspace of bucket {bucket.Number} does not exist.");
        }

        if (!_placement.IsHeldBy(bucket, silo.Local))
        {
            var holders = string.Join(", ", _placement.SilosOf(bucket).ToArray().Select(NameOf));
            throw new StoreException(
                ErrorCode.BadRequest, $"Datacenter {NameOf(silo.Local)} has no replica of bucket {bucket.Number}. Send the request to one of {holders}.");
        }
    }

    public async Task<BucketDetails> GetStatusAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        Describe(await WakeAsync(Start(timeout, cancellationToken)));

    public async Task<BucketDetails> TakeSnapshotAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = Start(timeout, cancellationToken);
        var view = await WakeAsync(limit);
        var commit = view.Status.Commit;
        while (view.Snapshot < commit)
        {
            await PauseAsync(limit, ErrorCode.OutcomeUnknown, $"The snapshot of bucket {_bucket.Number} is not finished. Check the free disk space and the "
                + "log of the datacenter, or repeat the request with a longer timeout.");
            view = await VisitAsync(limit, (replica, _) => replica.RequestSnapshot(commit));
        }

        return Describe(view);
    }

    public async Task<BucketDetails> TransferLeadershipAsync(string datacenter, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = Start(timeout, cancellationToken);
        var home = _placement.Topology.Datacenters.FirstOrDefault(each => each.Name == datacenter)?.Id ?? throw new StoreException(
            ErrorCode.BadRequest,
            $"The store has no datacenter '{datacenter}'. It has {string.Join(", ", _placement.Topology.Datacenters.Select(static each => each.Name))}.");
        var target = _placement.SiloOf(_bucket, home);
        var view = await WakeAsync(limit);
        RequireEligible(target, view.Status);
        if (!await IsLeaderAsync(target, view, limit))
        {
            await AwaitCaughtUpAsync(target, view.Status.Commit, limit);
            view = await VisitAsync(limit, (replica, time) => replica.TransferLeadership(time, _silo.Topology.Members.Current(target)));
            while (!await IsLeaderAsync(target, view, limit))
            {
                await PauseAsync(limit, ErrorCode.OutcomeUnknown, $"Datacenter {datacenter} did not become the leader of bucket {_bucket.Number} in time. "
                    + "It declines while it is stopping or its clock is wrong. Check the status of the bucket, then try again.");
                view = await VisitAsync(limit);
            }
        }

        return Describe(view);
    }

    private Limit Start(TimeSpan timeout, CancellationToken cancellationToken) => new(_silo.Now + (timeout * TimeoutShare), cancellationToken);

    /// <summary>Wakes the bucket, and waits for a leader for half of the remaining time.</summary>
    private async Task<View> WakeAsync(Limit limit)
    {
        var end = _silo.Now + ((limit.Deadline - _silo.Now) / 2);
        _silo.Wake(_bucket);
        var view = await VisitAsync(limit);
        if (view.Status.Leader == ReplicaId.None && _silo.ClusterView.FirstToLead(_silo.Topology.LeadersOf(_bucket)) is var first && first != DatacenterId.None)
        {
            // A request makes that replica campaign at once. The others wait for more than an election timeout.
            await ProbeAsync(first, limit with { Deadline = end });
            view = await VisitAsync(limit);
        }

        while (view.Status.Leader == ReplicaId.None && _silo.Now < end)
        {
            await Task.Delay(PollInterval, _silo.Time, limit.Token);
            view = await VisitAsync(limit);
        }

        return view;
    }

    private void RequireEligible(DatacenterId target, in ReplicaStatus status)
    {
        var id = _silo.Topology.Members.Current(target);
        var (code, reason) =
            !_placement.IsHeldBy(_bucket, target) ? (ErrorCode.BadRequest, "it has no replica of the bucket. Choose one of the voters")
            : !status.Config.IsVoter(id) ? (ErrorCode.BadRequest, "its replica does not vote. Choose one of the voters")
            : status.Stateless.Contains(id) || _placement.WitnessOf(_bucket) == target
                ? (ErrorCode.BadRequest, "its replica has only the log and no records. Choose another voter")
            : !_silo.IsReachable(target) ? (ErrorCode.Unavailable, $"{NameOf(_silo.Local)} cannot reach it. Try again when its link is up")
            : !_silo.HasRoom(target) ? (ErrorCode.Unavailable, "it is short of disk space or memory. Free some, then try again")
            : _silo.ClusterView.ConditionOf(target) is var condition && condition.Lags() ? (ErrorCode.Unavailable, $"it {condition.Describe()}")
            : status.Leader == ReplicaId.None ? (ErrorCode.Unavailable, "the bucket has no leader now. Check that a majority of the voters is running")
            : (default, null);
        if (reason is not null)
        {
            var voters = string.Join(", ", status.Config.Voters.Select(NameOf));
            throw new StoreException(
                code, $"Datacenter {NameOf(target)} cannot lead bucket {_bucket.Number} (voters: {voters}): {reason}.", code == ErrorCode.Unavailable);
        }
    }

    /// <summary>Waits until the target has every entry that was committed at the start. A leader refuses writes while its successor catches up.</summary>
    private async Task AwaitCaughtUpAsync(DatacenterId target, LogIndex knownCommit, Limit limit)
    {
        LogIndex? commit = null;
        while (true)
        {
            var positions = (await _silo.QueryPositionsAsync(_silo.Now).WaitAsync(limit.Token))
                .Where(static answer => answer.Value.Report is not null).ToDictionary(static answer => answer.Key, answer => answer.Value.Report![_bucket]);
            commit ??= positions.Values.Select(static position => position.Commit).Append(knownCommit).Max();
            var last = target == _silo.Local ? (await VisitAsync(limit)).Status.LastIndex : positions.GetValueOrDefault(target).Last;
            if (last >= commit)
            {
                return;
            }

            await PauseAsync(limit, ErrorCode.Unavailable, $"Datacenter {NameOf(target)} has not caught up with bucket {_bucket.Number}: it has confirmed "
                + $"the log up to index {last} of {commit}. The leadership was not transferred. Try again later.");
        }
    }

    /// <summary>The local replica's knowledge may be outdated, so the target must confirm it.</summary>
    private async Task<bool> IsLeaderAsync(DatacenterId target, View view, Limit limit) =>
        view.Status.Leader.Datacenter == target.Value && await ProbeAsync(target, limit);

    /// <summary>Returns whether the replica in a datacenter answers a linearizable read.</summary>
    private async Task<bool> ProbeAsync(DatacenterId target, Limit limit)
    {
        var probe = new ReadRequest(ProbeKey, ReadConsistency.Linearizable, limit.Deadline) { Splits = _silo.StatusOf(_bucket)?.Splits ?? 0 };
        var result = await _silo.CallAsync(target, _bucket, probe, new RequestContext(limit.Deadline - _silo.Now, new()), limit.Token);
        return result.Reply.Read?.Status is ReadStatus.Found or ReadStatus.NotFound;
    }

    /// <summary>Waits for the next poll, or throws the given error if the time is up.</summary>
    private Task PauseAsync(Limit limit, ErrorCode code, string message) =>
        _silo.Now < limit.Deadline ? Task.Delay(PollInterval, _silo.Time, limit.Token) : throw new StoreException(code, message, isTransient: true);

    /// <summary>Runs an action in a turn of the replica, which is loaded if necessary, and returns the state after it.</summary>
    private async Task<View> VisitAsync(Limit limit, Action<BucketReplica, ReplicaTime>? action = null)
    {
        var done = new TaskCompletionSource<View?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var host = _silo.HostOf(_bucket) ?? throw NotLoaded("the datacenter is still starting");
        host.Post(new HostInput.Visit(replica =>
        {
            if (replica is not null)
            {
                action?.Invoke(replica, new ReplicaTime(_silo.Now, _silo.Wall));
            }

            done.TrySetResult(replica is null ? null : new View(
                replica.Status, replica.Latest?.Metadata.Index ?? LogIndex.None, replica.State.Revision, replica.State.Records.Count,
                replica.State.RecordBytes));
        }));

        // Task.WaitAsync would continue on the thread pool, which breaks the deterministic order of a simulation.
        var timeout = limit.Deadline - _silo.Now is var remaining && remaining > MinTurnTimeout ? remaining : MinTurnTimeout;
        await using var timer = _silo.Time.CreateTimer(_ => done.TrySetException(NotLoaded("it is still loading")), null, timeout, Timeout.InfiniteTimeSpan);
        await using var registration = limit.Token.Register(() => done.TrySetCanceled(limit.Token));
        return await done.Task ?? throw NotLoaded(host.Failure?.Message.TrimEnd('.') ?? "its storage is unreachable, or it is moving to another silo");
    }

    private StoreException NotLoaded(string reason) => new(
        ErrorCode.Unavailable, $"The replica of bucket {_bucket.Number} in {NameOf(_silo.Local)} is not available: {reason}.", isTransient: true);

    private BucketDetails Describe(View view)
    {
        var status = view.Status;
        return new BucketDetails(
            _bucket.Number, _placement.KeyspaceOf(_bucket)?.Name ?? Keyspace.DefaultName, NameOf(_silo.Local), ReplicaStatuses.RoleOf(status),
            status.Leader == ReplicaId.None ? null : NameOf(status.Leader), NameOf(_placement.PrimaryOf(_bucket)),
            [.. status.Config.Voters.Select(NameOf)], [.. status.Config.Learners.Select(NameOf)],
            status.Stateless.Witness == ReplicaId.None ? null : NameOf(status.Stateless.Witness),
            status.Term.Value, status.Commit.Value, status.Applied.Value, view.Snapshot.Value, view.Revision.Value, view.Records, view.Bytes)
        {
            ApplyWaitsFor = status.ApplyWaitsFor,
        };
    }

    private string NameOf(ReplicaId replica) => NameOf(new DatacenterId(replica.Datacenter));

    // A datacenter that was removed has only its number.
    private string NameOf(DatacenterId datacenter) => _placement.Topology.NameOf(datacenter);

    private readonly record struct Limit(MonotonicTime Deadline, CancellationToken Token);

    private sealed record View(ReplicaStatus Status, LogIndex Snapshot, Revision Revision, int Records, long Bytes);
}
