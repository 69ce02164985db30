using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Checks that no admitted write of a snapshot or table meets a full disk, unless another program has just taken the space.</summary>
internal sealed class SpaceAudit(SimCluster cluster, SimDatacenter datacenter)
{
    // A write is admitted on a measurement that is at most this old, given the drift of clocks.
    private static readonly TimeSpan MeasurementAge = TimeSpan.FromSeconds(1.1);

    // The start of the present write of each staged file, without its repetitions with space from the ballast.
    private readonly Dictionary<string, TimeSpan> _begun = [];
    private readonly HashSet<string> _repeated = [];
    private (long Bytes, TimeSpan ShrunkAt) _volume;

    public void ObserveBegin(DiskOperation operation)
    {
        FollowVolume();
        if (IsStaged(operation) && !_repeated.Remove(operation.Path))
        {
            _begun[operation.Path] = cluster.World.Time;
        }
    }

    public void ObserveFull(DiskOperation operation)
    {
        FollowVolume();
        if (IsStaged(operation) && _repeated.Add(operation.Path) && datacenter.Disk.AllocatedBytes == 0
            && _begun.GetValueOrDefault(operation.Path) - _volume.ShrunkAt > MeasurementAge)
        {
            cluster.Checks.Report(new Violation(VerifiedProperty.Liveness, $"dc{datacenter.Number} has admitted {operation}, but its disk is full"));
        }
    }

    private static bool IsStaged(DiskOperation operation) =>
        operation.Kind == DiskOperationKind.Write && operation.Path.Contains("/snapshots/", StringComparison.Ordinal);

    private void FollowVolume()
    {
        var bytes = datacenter.Disk.CapacityBytes - datacenter.Disk.ForeignBytes;
        _volume = (bytes, bytes < _volume.Bytes ? cluster.World.Time : _volume.ShrunkAt);
    }
}
