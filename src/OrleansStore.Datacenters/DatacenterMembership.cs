using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters;

/// <summary>Completes the join of this datacenter, and stops its buckets after its removal.</summary>
internal sealed partial class DatacenterMembership(BucketSilo silo, IDatacenterUplink uplink, KeepingService keeping, WorkGroup work, ILogger logger)
{
    private static readonly TimeSpan RemovalInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);

    // Each check visits all buckets, so the interval grows from 100 ms for 64 buckets to two seconds for 65,536.
    private readonly TimeSpan _joinInterval = TimeSpan.FromMilliseconds(Math.Max(100, uplink.Topology.BucketCount.Value / 32));
    private long _reportedAt = work.Time.GetTimestamp();

    public void Start()
    {
        work.Start("removal", new Pacing(RemovalInterval, RemovalInterval), RetireIfRemovedAsync);
        if (uplink.IsJoining)
        {
            work.Start("join", new Pacing(_joinInterval, _joinInterval, maxRetryDelay: ReportInterval), JoinAsync);
        }
    }

    private async Task<TimeSpan> JoinAsync(CancellationToken stopping)
    {
        if (await uplink.TryCompleteJoinAsync(silo, () => keeping.TryRestoreAsync(stopping)))
        {
            LogJoined(logger, uplink.Local.Name);
        }
        else if (work.Time.GetElapsedTime(_reportedAt) >= ReportInterval)
        {
            _reportedAt = work.Time.GetTimestamp();
            LogJoins(logger, uplink.Local.Name, uplink.Progress.Settled, uplink.Progress.Total);
        }

        return uplink.IsJoining && !uplink.IsRemoved ? _joinInterval : Worker.UntilWoken;
    }

    /// <summary>Stops the buckets of a removed datacenter, which also ends its watches. The process stays, so that it can report the removal.</summary>
    private async Task<TimeSpan> RetireIfRemovedAsync(CancellationToken stopping)
    {
        if (!uplink.IsRemoved)
        {
            return RemovalInterval;
        }

        LogRemoved(logger, RemovalNotice.For(uplink.Topology, uplink.Local.Id));
        await silo.StopAsync(TimeSpan.Zero);
        return Worker.UntilWoken;
    }

    [LoggerMessage(3, LogLevel.Information, "{Datacenter} has joined: all its replicas have caught up and are voters")]
    private static partial void LogJoined(ILogger logger, string datacenter);

    [LoggerMessage(6, LogLevel.Information, "{Datacenter} is joining: {Settled} of {Total} buckets have been copied")]
    private static partial void LogJoins(ILogger logger, string datacenter, int settled, int total);

    [LoggerMessage(20, LogLevel.Warning, "{Notice}")]
    private static partial void LogRemoved(ILogger logger, string notice);
}
