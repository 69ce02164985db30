using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Files.Keeping.Health;

/// <summary>Says what the blocks mean for the readiness, the stop, the join and the removal of a silo. Safe for concurrent use.</summary>
/// <param name="local">The silo of this process.</param>
/// <param name="registry">The disks.</param>
/// <param name="census">Counts the blocks.</param>
/// <param name="disks">The source of the reports.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class FileHealth(SiloId local, DiskRegistry registry, CensusTaker census, IDiskControl disks, ILogger logger)
{
    private volatile Summary _summary = new(0, 0, 0);
    private volatile string? _joinObstacle;

    /// <summary>The number of blocks in each state at the latest refresh.</summary>
    public IEnumerable<(string State, long Blocks)> States => _summary is { Blocks: > 0 } summary
        ? [("healthy", summary.Blocks - summary.Degraded - summary.Damaged), ("degraded", summary.Degraded), ("damaged", summary.Damaged)]
        : [];

    /// <summary>Brings the warnings up to date from the keepers that answer.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var health = new BlockHealth(await census.AskKeepersAsync(cancellationToken), registry.UpdateView());
        _summary = new Summary(health.Blocks, health.Degraded, health.Damaged);
    }

    /// <summary>Counts all blocks now. Returns null if the store has never had one.</summary>
    /// <exception cref="StoreException">A bucket could not be read.</exception>
    public async Task<BlockHealth?> MeasureAsync(CancellationToken cancellationToken)
    {
        await registry.ReadAsync(cancellationToken);
        return registry.IsInUse ? new BlockHealth(await census.CountAllAsync(cancellationToken), registry.UpdateView()) : null;
    }

    /// <summary>Adds the warnings about blocks, and the reason why a join is not complete.</summary>
    public Readiness AddTo(Readiness readiness)
    {
        var (summary, reasons) = (_summary, readiness.Reasons);
        if (_joinObstacle is { } obstacle)
        {
            reasons = [.. reasons.Select(reason => reason.Code == ReadinessCodes.Joining ? reason with { Text = $"{reason.Text} {obstacle}" } : reason)];
        }

        if (summary.Degraded > 0)
        {
            var text = $"{summary.Degraded} of {summary.Blocks} blocks of files have fewer copies within reach than their keyspace asks for. "
                + "See `ostore disk list`.";
            reasons = reasons.Add(new ReadinessReason(ReadinessCodes.FilesDegraded, text, IsBlocking: false));
        }

        if (summary.Damaged > 0)
        {
            var text = $"{summary.Damaged} of {summary.Blocks} blocks of files have no intact copy. `ostore file check` names their files.";
            reasons = reasons.Add(new ReadinessReason(ReadinessCodes.FilesDamaged, text, IsBlocking: false));
        }

        return reasons == readiness.Reasons ? readiness : new Readiness(reasons);
    }

    /// <summary>Returns whether this silo may be stopped, for its records and for its blocks.</summary>
    /// <param name="adviseForRecords">Returns the advice for the records.</param>
    /// <param name="isOnlySilo">Whether no other process shares its database. If its disks are then empty, no bucket needs to wake.</param>
    /// <param name="cancellationToken">Ends the check.</param>
    public async ValueTask<StopAdvice> AdviseStopAsync(Func<ValueTask<StopAdvice>> adviseForRecords, bool isOnlySilo, CancellationToken cancellationToken)
    {
        var advice = await adviseForRecords();
        if (!advice.IsSafe || (isOnlySilo && !registry.IsInUse && disks.LocalReports.All(static disk => disk.IsEmpty)))
        {
            return advice;
        }

        try
        {
            var health = await MeasureAsync(cancellationToken);
            var count = health?.CountAtRiskWithout(local) ?? 0;
            var subject = health is { View.Topology.HasSilos: true } ? health.View.Topology.NameOf(local) : "this datacenter";
            var text = $"Without {subject}, {count} blocks of files would have too few copies within reach. See `ostore disk list`.";

            // Counting takes a while, and another silo may have begun to stop meanwhile.
            return count == 0 ? await adviseForRecords() : new StopAdvice(0, [], [new StopObstacle(StopObstacle.TooFewCopies, null, 0, text)]);
        }
        catch (StoreException failure)
        {
            return StopAdvice.Unknown($"The blocks of files could not be counted: {failure.Message}");
        }
    }

    /// <summary>Refuses to remove a silo whose disks are still needed, or are still being emptied.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unsafe"/>, or a bucket could not be read.</exception>
    public async ValueTask RequireEmptyAsync(SiloId silo, CancellationToken cancellationToken)
    {
        if (await MeasureAsync(cancellationToken) is not { } health)
        {
            return;
        }

        var name = health.View.Topology.NameOf(silo);
        if (health.CountIn(silo) is > 0 and var count)
        {
            throw new StoreException(
                ErrorCode.Unsafe,
                $"{count} blocks of files still have a copy in {name}. It can be removed when they have moved; see `ostore disk list`. "
                + "If its disks are gone for good, declare that with `ostore disk lost`.");
        }

        // A copy that no record names yet may belong to an upload that is under way.
        var unfinished = disks.Reports.FirstOrDefault(report => report.Owner == silo && report is { IsReachable: true, IsEmpty: false }
            && health.View.Find(report.Id)?.Status != DiskStatus.Lost);
        if (unfinished is not null)
        {
            throw new StoreException(
                ErrorCode.Unsafe,
                $"All blocks have left {name}, but its disk {unfinished.Id} may still have copies that no file uses. An unfinished upload or move can claim "
                + "such a copy for 5 minutes, and a sweep deletes it within another minute. If the wait is longer, look for the error of block-sweep in "
                + $"`ostore status --workers` at {name}.");
        }

        // After the removal, only a record can show that a disk belonged to this silo, and is therefore lost.
        var unrecorded = health.Places.Select(health.View.DiskOf).ExceptBy(registry.Records.Select(static record => record.Id), static disk => disk.Id);
        foreach (var disk in unrecorded.Where(disk => disk.Owner == silo))
        {
            await registry.RegisterAsync(disk, cancellationToken);
        }
    }

    /// <summary>Refuses to declare a silo lost that has the last intact copy of a block.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unsafe"/>, or a bucket could not be read.</exception>
    public async ValueTask RequireOtherCopiesAsync(SiloId silo, CancellationToken cancellationToken)
    {
        if (await MeasureAsync(cancellationToken) is { } health && health.CountOnlyIn(silo) is > 0 and var count)
        {
            throw new StoreException(
                ErrorCode.Unsafe,
                $"{health.View.Topology.NameOf(silo)} has the last copy of {count} blocks of files. Bring it back and drain it. "
                + "To give up those files, first declare its disks lost with `ostore disk lost`.");
        }
    }

    /// <summary>
    /// Declares the former disks of this silo lost, and returns whether their blocks are restored. It is for a silo that has come back empty.
    /// </summary>
    public async Task<bool> TryRestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (_joinObstacle = await FindJoinObstacleAsync(cancellationToken)) is null;
        }
        catch (StoreException failure)
        {
            _joinObstacle = $"The blocks of files could not be counted: {failure.Message}";
            return false;
        }
    }

    [LoggerMessage(9303, LogLevel.Warning, "Disk {Disk} is lost, because its silo has come back without it. Its blocks are restored from other copies")]
    private static partial void LogLost(ILogger logger, DiskId disk);

    private async Task<string?> FindJoinObstacleAsync(CancellationToken cancellationToken)
    {
        if (await MeasureAsync(cancellationToken) is not { } health)
        {
            return null;
        }

        // A disk can be named by blocks without having a record, if it was lost in the seconds after its first block.
        ImmutableArray<KnownDisk> own =
        [
            .. health.View.Disks.Concat(health.Places.Select(health.View.DiskOf)).DistinctBy(static disk => disk.Id)
                .Where(disk => disk.Owner == local && disk.Status != DiskStatus.Lost),
        ];
        if (own.Any(static disk => disk is { Presence: Presence.JustLeft } or { IsPresent: true, IsSwept: false }))
        {
            return "It is checking its disks.";
        }

        foreach (var disk in own.Where(static disk => !disk.IsPresent))
        {
            await registry.SetStatusAsync(disk, DiskStatus.Lost, cancellationToken);
            LogLost(logger, disk.Id);
        }

        var count = (own.All(static disk => disk.IsPresent) ? health : await MeasureAsync(cancellationToken))!.CountRestorableIn(local);
        return count == 0 ? null : $"{count} blocks of files remain to be restored.";
    }

    private sealed record Summary(long Blocks, long Degraded, long Damaged);
}
