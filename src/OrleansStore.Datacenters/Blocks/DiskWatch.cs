using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Sweeping;
using OrleansStore.Service.Availability;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Reports absent disks, scarce inodes and remaining plaintext to the status and the metrics. Safe for concurrent use.</summary>
internal sealed class DiskWatch : IDisposable
{
    private readonly LocalDisks _local;
    private readonly SiloDisks _known;
    private readonly string _dataFolder;
    private readonly Meter _meter;
    private volatile Findings _latest = new([], [], 0);

    public DiskWatch(DatacenterOptions options, LocalDisks local, SiloDisks known)
    {
        (_local, _known, _dataFolder) = (local, known, Path.GetFullPath(FilePath.Join(options.DataDirectory, options.Datacenter)));
        _meter = new Meter(UpkeepMetrics.MeterName, version: null, tags: [new("datacenter", options.Datacenter)]);
        _meter.CreateObservableGauge(
            "orleansstore.storage.free_inodes", () => Observe(static inodes => inodes.Available), "{inode}", "The free inodes of a folder's volume.");
        _meter.CreateObservableGauge(
            "orleansstore.storage.reserve_inodes", () => Observe(static inodes => inodes.Reserve), "{inode}", "The inodes that blocks leave free.");
        _meter.CreateObservableGauge("orleansstore.blocks.disks_unavailable", () => _latest.Unavailable, "{disk}", "Disks that this silo cannot use.");
    }

    /// <summary>The warnings as of the latest <see cref="Refresh"/>.</summary>
    public ImmutableArray<ReadinessReason> Warnings => _latest.Warnings;

    /// <summary>Brings the warnings and metrics up to date. It performs no IO.</summary>
    /// <param name="dataInodes">The inodes of the data folder's volume.</param>
    public void Refresh(InodeSpace dataInodes)
    {
        var states = _local.Open.Select(static open => open.Disk.State).ToList();
        List<(string Folder, InodeSpace Inodes)> volumes = [(_dataFolder, dataInodes), .. states.Select(static state => (state.Location, state.Inodes))];
        volumes.RemoveAll(static volume => !volume.Inodes.IsLimited);
        List<string> unavailable = [.. _local.Problems, .. states.Select(static state => state.Outage).OfType<string>()];
        var scarce = volumes.Where(static volume => volume.Inodes.IsLow).Select(static volume =>
            $"The volume of {volume.Folder} has {volume.Inodes.Available} of {volume.Inodes.Total} inodes free. "
            + $"It refuses blocks below {volume.Inodes.Reserve}.");
        _latest = new Findings([.. Warn(ReadinessCodes.DiskUnavailable, unavailable), .. Warn(ReadinessCodes.InodesLow, scarce)], volumes, unavailable.Count);

        static ReadinessReason[] Warn(string code, IEnumerable<string> texts) =>
            string.Join(' ', texts) is { Length: > 0 } text ? [new ReadinessReason(code, text, IsBlocking: false)] : [];
    }

    /// <summary>Sums the plaintext on all disks of the silo, which has a master key. It performs no IO.</summary>
    public BlockEncryption CountPlaintext()
    {
        var (sum, isCounted) = (default(PlaintextCount), !_local.MayHaveUnknownDisk);
        var problem = _local.Open.Select(static open => open.Upkeep.EncryptionProblem).OfType<string>().Concat(_local.Problems).FirstOrDefault();
        foreach (var (id, report) in _known.List())
        {
            sum += report?.Plaintext ?? default;
            isCounted &= report?.Plaintext is not null;
            if (report is not ({ IsReachable: true } or { Plaintext.Copies: 0 }))
            {
                problem ??= $"Disk {id} is absent and may hold plaintext. Bring it back, or erase it and run `ostore disk lost {id}`.";
            }
        }

        return new BlockEncryption(sum, isCounted, problem);
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<long>> Observe(Func<InodeSpace, long> read) =>
        _latest.Volumes.Select(volume => new Measurement<long>(read(volume.Inodes), new KeyValuePair<string, object?>("folder", volume.Folder)));

    private sealed record Findings(ImmutableArray<ReadinessReason> Warnings, List<(string Folder, InodeSpace Inodes)> Volumes, int Unavailable);
}
