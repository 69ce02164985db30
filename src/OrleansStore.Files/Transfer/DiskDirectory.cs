using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>Knows the disks of the store from their reports, and the way to each. Safe for concurrent use.</summary>
/// <remarks>
/// Over its links, a process reports its own disks and those of the silos that share its database. To those silos, it reports its own disks and those behind
/// its links. So a route crosses one link at most, and never runs in a circle.
/// </remarks>
internal sealed partial class DiskDirectory(TransferEnvironment environment)
{
    private readonly Lock _gate = new();
    private readonly ILogger _logger = environment.Logger;
    private readonly List<(IDisk Disk, Func<DiskReport, DiskReport> Describe, long OpenedAt)> _disks = [];
    private readonly Dictionary<Neighbor, DiskRoute[]> _reported = [];
    private readonly Dictionary<DiskId, DiskReport> _known = [];
    private readonly Dictionary<DiskId, long> _lostAt = [];
    private DiskRoute[] _local = [];

    // Invariant: it is replaced, never modified.
    private volatile Dictionary<DiskId, DiskRoute> _routes = [];

    /// <summary>Is set when a report has changed.</summary>
    public Signal Changed { get; } = new(environment.Time);

    /// <summary>The reachable disks.</summary>
    public IReadOnlyCollection<DiskRoute> Routes => [.. _routes.Values.Where(IsOpen)];

    /// <summary>The disks that this process serves.</summary>
    public IEnumerable<IDisk> LocalDisks => Volatile.Read(ref _local).Select(static route => route.Local!);

    /// <summary>All disks that have reported since this process started.</summary>
    public ImmutableArray<DiskReport> Reports
    {
        get
        {
            lock (_gate)
            {
                return [.. _known.Values];
            }
        }
    }

    private long VolumeBytes => _disks.Sum(static each => each.Disk.State.CapacityBytes);

    public DiskRoute? Find(DiskId disk) => _routes.GetValueOrDefault(disk) is { } route && IsOpen(route) ? route : null;

    /// <summary>Returns whether a disk has become unreachable within a time, and is still so.</summary>
    public bool HasLostDiskWithin(TimeSpan time)
    {
        lock (_gate)
        {
            return !_routes.Values.All(IsOpen) || _lostAt.Values.Any(lost => environment.Time.GetElapsedTime(lost) < time);
        }
    }

    public bool HasReported(Neighbor neighbor)
    {
        lock (_gate)
        {
            return _reported.ContainsKey(neighbor);
        }
    }

    /// <summary>Begins to serve a disk. The caller disposes of it after the transfers have stopped.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="describe">Adds what the upkeep of the disk knows to a report.</param>
    public void AddLocal(IDisk disk, Func<DiskReport, DiskReport> describe)
    {
        lock (_gate)
        {
            _disks.Add((disk, describe, environment.Time.GetUtcNow().ToUnixTimeMilliseconds()));
            RefreshLocal();
        }
    }

    /// <summary>Takes new reports from the disks of this process, and returns them.</summary>
    public ImmutableArray<DiskReport> RefreshLocal()
    {
        lock (_gate)
        {
            DiskRoute[] local = [.. _disks.Select(each => new DiskRoute(each.Describe(Describe(each.Disk, each.OpenedAt)), each.Disk, Channel: null))];
            if (!local.SequenceEqual(_local))
            {
                Volatile.Write(ref _local, local);
                Rebuild();
            }

            return [.. local.Select(static route => route.Report)];
        }
    }

    /// <summary>Replaces the reports that came from a neighbor.</summary>
    public void Update(Neighbor neighbor, BlockChannel channel, IEnumerable<DiskReport> reports)
    {
        lock (_gate)
        {
            _reported[neighbor] = [.. reports.Select(report => new DiskRoute(report, Local: null, channel))];
            Rebuild();
        }
    }

    /// <summary>Marks the disks behind a neighbor as unreachable.</summary>
    public void Remove(Neighbor neighbor)
    {
        lock (_gate)
        {
            if (_reported.Remove(neighbor))
            {
                Rebuild();
            }
        }
    }

    /// <summary>Lists the reports for a silo that shares the database, or for one behind a link.</summary>
    public DiskReport[] ListFor(bool isSilo)
    {
        lock (_gate)
        {
            var relayed = _reported.Where(each => each.Key.IsSilo != isSilo).SelectMany(static each => each.Value);
            return [.. _local.Concat(relayed.Where(route => (route.Report.Owner == environment.Local.Id) != isSilo)).Select(static route => route.Report)];
        }
    }

    // A channel closes a moment before its reports are removed.
    private static bool IsOpen(DiskRoute route) => route.Channel is not { IsClosed: true };

    private DiskReport Describe(IDisk disk, long openedAt) => disk.State.Describe(new DiskReport(disk.Id, environment.Local.Datacenter, environment.Silo)
    {
        Owner = environment.Local.Id,
        IsReachable = true,
        AcceptsEagerFrames = true,
        IsShared = disk.IsShared,
        OpenedAt = openedAt,
        AllottedBytes = (long?)(environment.CapacityBytes * ((double)disk.State.CapacityBytes / Math.Max(1, VolumeBytes))),
    });

    private void Rebuild()
    {
        var routes = _local.Concat(_reported.Values.SelectMany(static each => each))
            .GroupBy(static route => route.Report.Id)
            .ToDictionary(static claims => claims.Key, claims => Merge([.. claims]));
        foreach (var gone in _routes.Keys.Where(disk => !routes.ContainsKey(disk)))
        {
            _known[gone] = _known[gone] with { IsReachable = false };
            _lostAt[gone] = environment.Time.GetTimestamp();
        }

        foreach (var (disk, route) in routes)
        {
            _known[disk] = route.Report;
            _lostAt.Remove(disk);
        }

        _routes = routes;
        Changed.Set();
    }

    /// <summary>Chooses one route from all that report the same id. A local one comes first.</summary>
    private DiskRoute Merge(DiskRoute[] claims)
    {
        var first = claims[0].Report;
        if (claims.All(claim => claim.Report.IsShared && claim.Report.Datacenter == first.Datacenter))
        {
            var report = first with { IsEmpty = claims.All(static claim => claim.Report.IsEmpty), IsSwept = claims.Any(static claim => claim.Report.IsSwept) };
            var plaintext = claims.Select(static claim => claim.Report.Plaintext).MaxBy(static count => count?.Copies ?? -1);
            return claims[0] with { Report = report with { Plaintext = plaintext } };
        }

        // The same report arrives twice while the links pass from one silo to another.
        if (claims.FirstOrDefault(claim => (claim.Report.Datacenter, claim.Report.Silo) != (first.Datacenter, first.Silo))?.Report is not { } other)
        {
            return claims[0];
        }

        if (_known.GetValueOrDefault(first.Id) is not { IsDuplicate: true })
        {
            LogDuplicate(first.Id, first.Silo, environment.NameOf(first.Datacenter), other.Silo, environment.NameOf(other.Datacenter));
        }

        // A folder was cloned. Nothing tells which one is the original, so neither gets new copies, and all processes read from the same one.
        var oldest = claims.OrderBy(static claim => claim.Report.OpenedAt).ThenBy(static claim => claim.Report.Datacenter)
            .ThenBy(static claim => claim.Report.Silo, StringComparer.Ordinal).First();
        return oldest with { Report = oldest.Report with { AcceptsCopies = false, IsEmpty = false, IsDuplicate = true } };
    }

    [LoggerMessage(9201, LogLevel.Error,
        "Disk {Disk} is served both by {Silo} in {Datacenter} and by {OtherSilo} in {OtherDatacenter}, so it gets no new blocks. " +
        "One folder is a clone of the other. Stop the silo that has the clone, and empty that folder")]
    private partial void LogDuplicate(DiskId disk, string silo, string datacenter, string otherSilo, string otherDatacenter);
}
