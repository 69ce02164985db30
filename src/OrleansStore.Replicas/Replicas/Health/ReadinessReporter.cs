using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Upkeep;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Collects the facts from which <see cref="ReadinessDecider"/> decides, without waking any bucket. Safe for concurrent use.</summary>
internal sealed class ReadinessReporter(
    QuorumMonitor quorums, LockedKeyMonitor lockedKeys, CatchUpCheck catchUp, FailureReporter failures, ClusterMonitor cluster, SiloTopology topology,
    IPeerLinks links, SiloStorage storage, WorkGroup work, InvalidPayloads invalid, ActorMonitor actors)
{
    public ReadinessFacts GatherFacts() => new()
    {
        Subject = topology.Placement.Topology.HasAddedSilos(topology.Home) ? "silo" : "datacenter",
        IsStopping = work.IsStopping,
        IsStorageOpen = storage.IsOpen,
        StorageFailure = storage.Failure?.Message,
        StorageImpediment = storage.Current?.Impediment,
        Buckets = quorums.Reach,
        LockedKeys = lockedKeys.Found,
        CatchUp = catchUp.State,
        Health = [.. cluster.Health.Reasons, .. new[] { invalid.Warning, actors.Warning, FindOldSnapshot() }.OfType<ReadinessReason>()],
        Unstable = [.. topology.Placement.Topology.Silos.Where(each => cluster.View.IsOnProbation(each.Id)).Select(static each => each.Name)],
        TableDamage = failures.TableDamage,
        FailedReplicas = failures.FailedReplicas,
        Unreachable =
        [
            .. links.Status().Where(static link => link.State != LinkState.Up)
                .Select(link => new UnreachableDatacenter(NameOf(link.Peer), link.Reason) { Title = topology.Placement.Topology.TitleOf(link.Peer) }),
        ],
        IsDiskFull = storage.Space != DiskSpaceState.Ample,
        IsMemoryShort = cluster.View.IsMemoryShort,
        ClockComplaint = cluster.ClockSkew,
    };

    private ReadinessReason? FindOldSnapshot() =>
        storage.Current?.OldSnapshot is { } snapshot ? new ReadinessReason(ReadinessCodes.DatabaseSnapshotOld, snapshot, IsBlocking: false) : null;

    private string NameOf(DatacenterId datacenter) => topology.Placement.Topology.FindSilo(datacenter)?.Name ?? datacenter.ToString();
}
