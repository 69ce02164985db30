using OrleansStore.Backup.Cuts;
using OrleansStore.Backup.Hosting;
using OrleansStore.Simulation.Cluster;
using OrleansStore.TestKit.Backups;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Backups;

/// <summary>Takes backups with layers, and compares each with a full backup of the same cut. They hold the data of all workloads.</summary>
internal sealed class LayerCheck(SimCluster cluster)
{
    // The buckets of a simulation have few records, so their layers may outgrow them.
    private readonly TestBackups _backups = new() { Options = new() { IsFrequent = true, CheckedBytes = null, MaxLayerShare = 1000 } };
    private SimDatacenter? _runner;

    public async Task CompareAsync()
    {
        // A new runner copies everything, so one keeps the job until it fails.
        var runner = _runner ??= cluster.Any();
        if (runner.Machine.Datacenter is not { } datacenter || !BackupService.Of(datacenter.Files.Router).IsStarted)
        {
            _runner = null;
            return;
        }

        try
        {
            var (backup, full) = await runner.CallAsync(async _ => await _backups.TakeWithFullAsync(datacenter));
            if (backup.MissingIn(full, allowsLostBlocks: true).Concat(full.MissingIn(backup, allowsLostBlocks: true)).FirstOrDefault() is { } difference)
            {
                cluster.Checks.Report(new Violation(VerifiedProperty.Backups, $"a backup with layers and a full one of its cut differ in {difference}"));
            }

            cluster.Reached("backup with layers equals a full one", backup.Layers > 0);
        }
        catch (Exception failure) when (failure is CutLostException or StoreException { IsTransient: true })
        {
            _runner = null;
        }
    }
}
