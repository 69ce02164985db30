using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters;

/// <summary>The periodic work on the open storage: it frees disk space, writes restore markers, and checks for a pending upgrade.</summary>
internal sealed class StorageUpkeep(IReplicaStorage storage, IDataDirectory home, IDatacenterUplink uplink, DiskWatch disks, Func<Topology> topology)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Markers reveal that a copy taken from a running process is outdated. Only the leaders can detect the loss of writes after the last marker.
    private static readonly TimeSpan MarkerInterval = TimeSpan.FromSeconds(5);

    private long _appendsAtLastMarker;

    public void Start(WorkGroup work)
    {
        work.Start("free-space", new Pacing(CheckInterval, CheckInterval) { IsBlocking = true }, FreeSpaceAsync);
        work.Repeat("disk-warnings", CheckInterval, () => disks.Refresh(storage.Statistics.Space.Inodes));
        work.Repeat("restore-markers", MarkerInterval, MarkOrCheckUpgrade);
    }

    private async Task<TimeSpan> FreeSpaceAsync(CancellationToken stopping)
    {
        // The data that were set aside may hold writes that only they and a lost silo had.
        if (storage.Space != DiskSpaceState.Ample && !topology().HasLostSilo())
        {
            await home.FreeSpaceAsync();
        }

        return CheckInterval;
    }

    private void MarkOrCheckUpgrade()
    {
        if (storage.Statistics.Appends is var appends && appends != _appendsAtLastMarker)
        {
            _appendsAtLastMarker = appends;
            uplink.RequestRestoreMarker();
        }
        else
        {
            uplink.CheckUpgrade();
        }
    }
}
