using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Files;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Judges whether the disk operations of this silo complete, and whether appends reach it. Ticks update it, and any thread may read it.</summary>
/// <remarks>It times single operations and no queues, so a flood does not look like a fault.</remarks>
internal sealed partial class SiloHealth(DiskActivity folder, DiskActivity blocks, ILogger logger)
{
    // Overdue time is forgiven at this fraction of the speed, so the verdict lasts until the disk has been quick for 12 s.
    private const int RecoveryDivisor = 8;

    // A longer gap between ticks means that the process was starved or paused, which also delays the threads that use the disk.
    private static readonly TimeSpan MaxStep = TimeSpan.FromMilliseconds(100);

    // Every write waits for the log. Other operations move megabytes, and delay no request at first.
    private static readonly TimeSpan LogLimit = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan FileLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(900);
    private static readonly TimeSpan MaxOverdue = TimeSpan.FromSeconds(1.5);

    // Silos notice the death and the return of a peer at different moments.
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(2);

    private MonotonicTime? _lastTick;
    private TimeSpan _overdue;
    private TimeSpan _cutOff;
    private string? _slowPath;
    private volatile Verdict _verdict = new(DatacenterCondition.None, IsShared: false, []);

    public DatacenterCondition Condition => _verdict.Condition;

    public ImmutableArray<ReadinessReason> Reasons => _verdict.Reasons;

    public void Tick(MonotonicTime now, ClusterView view, SiloId local)
    {
        var step = Min(now - (_lastTick ?? now), MaxStep);
        _lastTick = now;
        folder.Advance(step);
        blocks.Advance(step);

        var late = folder.FindOverdue(LogLimit, ".wal") ?? folder.FindOverdue(FileLimit);
        _overdue = late is null ? _overdue - Min(_overdue, step / RecoveryDivisor) : Min(_overdue + step, MaxOverdue);
        _slowPath = _overdue == TimeSpan.Zero ? null : _slowPath ?? (_overdue >= SlowAfter ? late : null);
        var isPartial = view.CountUnreachable() > 0 && view.CountPeersWithout(DatacenterCondition.LinkDown, local) > 0;
        _cutOff = isPartial ? _cutOff + step : TimeSpan.Zero;

        var (stalled, stalledBlock) = (folder.FindOverdue(StallLimit), blocks.FindOverdue(StallLimit));
        var condition = (_slowPath is null ? 0 : DatacenterCondition.StorageSlow) | (stalled is null ? 0 : DatacenterCondition.StorageStalled)
            | (stalledBlock is null ? 0 : DatacenterCondition.BlocksStalled) | (_cutOff < CutOffAfter ? 0 : DatacenterCondition.PartlyCutOff);

        // If no other silo would serve better, a load balancer must keep this one.
        var isShared = stalled is not null && view.CountPeersWithout(0, local) > 0 && view.CountPeersWithout(DatacenterCondition.StorageSlow, local) == 0;
        if ((condition, isShared) != (_verdict.Condition, _verdict.IsShared))
        {
            Publish(new Verdict(condition, isShared, [.. ListReasons(stalled, stalledBlock, isShared)]));
        }
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private IEnumerable<ReadinessReason> ListReasons(string? stalled, string? stalledBlock, bool isShared)
    {
        if (stalled is not null)
        {
            yield return new(ReadinessCodes.StorageStalled, $"An operation on {stalled} has not completed for over {StallLimit.Seconds} s.", !isShared);
        }
        else if (_slowPath is not null)
        {
            yield return new(ReadinessCodes.StorageSlow, $"Disk operations are overdue, beginning with one on {_slowPath}.", IsBlocking: false);
        }

        if (stalledBlock is not null)
        {
            yield return new(ReadinessCodes.DiskUnavailable, $"An operation on {stalledBlock} has not completed for over {StallLimit.Seconds} s.", false);
        }

        if (_cutOff >= CutOffAfter)
        {
            yield return new(ReadinessCodes.PartlyCutOff, "It has no link to a silo that others reach, so it leaves leadership to them.", IsBlocking: false);
        }
    }

    private void Publish(Verdict verdict)
    {
        var hasChanged = verdict.Condition != _verdict.Condition;
        _verdict = verdict;
        if (verdict.Reasons.IsEmpty)
        {
            LogHealthy(logger);
        }
        else if (hasChanged)
        {
            LogUnhealthy(logger, string.Join(' ', verdict.Reasons.Select(static reason => reason.Text)));
        }
    }

    [LoggerMessage(6610, LogLevel.Warning, "This silo is not healthy. {Reasons}")]
    private static partial void LogUnhealthy(ILogger logger, string reasons);

    [LoggerMessage(6611, LogLevel.Information, "This silo is healthy again")]
    private static partial void LogHealthy(ILogger logger);

    private sealed record Verdict(DatacenterCondition Condition, bool IsShared, ImmutableArray<ReadinessReason> Reasons);
}
