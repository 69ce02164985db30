using System.Collections.Immutable;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters;

/// <summary>What a datacenter knows of itself, also before its store is formed.</summary>
internal sealed class DatacenterStatus(BucketSilo silo, IDatacenterUplink uplink, PeerSecurityOptions security, TimeProvider time) : IStoreStatusSource
{
    // All datacenters write down twice what they have agreed on, and tell each other.
    private static readonly TimeSpan RisePatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RiseInterval = TimeSpan.FromMilliseconds(50);

    private readonly DatacenterChanges _changes = new(silo, uplink, security, time);
    private readonly KeyspaceChanges _keyspaces = new(silo, uplink, time);

    public StoreId StoreId => uplink.StoreId;

    public string? NotReadyReason => Readiness.NotReadyReason;

    public Readiness Readiness
    {
        get
        {
            var readiness = ReadinessDecider.Decide(silo.GatherFacts() with
            {
                WaitsFor = uplink.WaitsFor.Length > 0 ? uplink.WaitsFor + WhyLinksAreDown() : null,
                Joining = uplink.IsJoining ? uplink.Progress : null,
            });
            if (silo.Moves is { IsComplete: false } moves)
            {
                var estimate = moves.Remaining is { } left ? $" At this pace that takes {Math.Ceiling(left.TotalSeconds)} s more." : string.Empty;
                readiness = Warn(ReadinessCodes.BucketsMoving, $"{moves.Total - moves.Settled} of {moves.Total} buckets are on their way to where the topology of epoch {moves.Epoch} wants them.{estimate}");
            }

            return uplink.PendingUpgrade is { } pending ? Warn(ReadinessCodes.UpgradePending, pending) : readiness;

            Readiness Warn(string code, string text) => new(readiness.Reasons.Add(new ReadinessReason(code, text, IsBlocking: false)));
        }
    }

    public string? Shortage => silo.Shortage;

    public ImmutableArray<LinkStatus> Links() => silo.Links();

    public ValueTask<StopAdvice> AdviseStopAsync() =>
        uplink.WaitsFor.Length > 0 ? new(StopAdvice.Unknown($"The store is not formed: {uplink.WaitsFor}.")) : silo.AdviseStopAsync();

    public void PrepareToStop() => silo.PrepareToStop();

    public ValueTask<StoreVersion> GetVersionAsync() => uplink.GetVersionAsync();

    public ValueTask<TopologyStatus> GetTopologyAsync() => _changes.ReadAsync();

    public ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken)
    {
        RequireFormed();
        return _changes.ChangeAsync(change, cancellationToken);
    }

    public ValueTask<Epoch> FindLatestEpochAsync()
    {
        RequireFormed();
        return _keyspaces.FindLatestEpochAsync();
    }

    public ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken)
    {
        RequireFormed();
        return new(_keyspaces.PutAsync(wish, cancellationToken));
    }

    public ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken)
    {
        RequireFormed();
        return new(_keyspaces.DeleteAsync(name, cancellationToken));
    }

    public async ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken)
    {
        var version = await uplink.GetVersionAsync();
        if (version.WaitsFor is { } reason)
        {
            throw new StoreException(ErrorCode.NotUpgraded, $"The upgrade cannot be finished now: {reason}");
        }

        for (var since = time.GetTimestamp(); version.IsPending; version = await uplink.GetVersionAsync())
        {
            if (time.GetElapsedTime(since) > RisePatience)
            {
                throw new StoreException(ErrorCode.Unavailable, "Not all datacenters have recorded the new level of their data yet; ask again.", isTransient: true);
            }

            uplink.RaiseFloors();
            await Task.Delay(RiseInterval, time, cancellationToken);
        }

        return version;
    }

    public ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync() => uplink.FindReplicasAsync(silo);

    /// <exception cref="StoreException">The store is not formed yet; transient.</exception>
    private void RequireFormed()
    {
        if (uplink.WaitsFor.Length > 0)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The store is not formed: {uplink.WaitsFor}.", isTransient: true);
        }
    }

    // Why a peer says nothing is what an operator asks next: nobody listens there, or its certificate is refused.
    private string WhyLinksAreDown() =>
        string.Concat(Links().Where(link => link.Reason is { Length: > 0 }).Select(link => $"; {uplink.Topology.Find(link.Peer)?.Name}: {link.Reason!.TrimEnd('.')}"));
}
