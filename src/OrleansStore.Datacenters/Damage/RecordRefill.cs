using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Damage;

/// <summary>Makes a datacenter whose log or snapshots are damaged rejoin the store, as soon as every bucket can do without it.</summary>
/// <remarks>
/// Damage may hide votes and acknowledged entries, so the datacenter returns as a new incarnation, like one that was restored from an older copy. Until then
/// it serves what it still can: what it holds in memory is intact, and may be needed for a majority.
/// </remarks>
internal sealed partial class RecordRefill(BucketSilo silo, IDatacenterUplink uplink, TimeProvider time, ILogger logger)
{
    // Followers learn a commit index with the next heartbeat, and seem to be behind until then.
    private static readonly TimeSpan LagAllowance = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(4);
    private static readonly PositionReport NoPositions = new(isJoining: false, []);

    private readonly ILogger _logger = logger;
    private volatile string? _problem;

    /// <summary>Describes the damage and what the refill waits for; null while no damage is known.</summary>
    public string? Problem => _problem;

    /// <summary>Whether every bucket of this datacenter has enough other voters to readmit it.</summary>
    public bool IsPossible => silo.Placement is var map
        && !map.AllBuckets.Any(bucket => map.SilosOf(bucket) is { Length: <= 2 } voters && voters.Contains(silo.Local));

    public void Observe(Meter meter) => meter.CreateObservableGauge(
        "orleansstore.scrub.damaged",
        () => new Measurement<long>(_problem is null ? 0 : 1, new KeyValuePair<string, object?>("datacenter", uplink.Local.Name)),
        "{state}",
        "1 while the log or a snapshot is known to be damaged.");

    /// <summary>Waits until the others have a complete majority of every bucket, and then gives up the data, which ends the datacenter.</summary>
    /// <param name="damage">Says what is damaged.</param>
    /// <param name="stopping">Ends the wait.</param>
    public async Task RunAsync(string damage, CancellationToken stopping)
    {
        var name = uplink.Local.Name;
        LogDamaged(name, damage);
        _problem = $"The records of this datacenter are damaged: {damage}.";
        var random = silo.ForkRandom();
        silo.IsWithdrawing = true;
        while (await AdviseAsync(stopping) is { IsSafe: false } advice)
        {
            // Another damaged datacenter may go first, but only if this one can do without reading its storage meanwhile.
            silo.IsWithdrawing = !silo.HasAllInMemory;
            _problem = $"The records of this datacenter are damaged: {damage}. It cannot copy them from the others yet. {advice.Obstacles[0].Text}";

            // The pause is random, so that two damaged datacenters do not keep waiting for each other.
            await Task.Delay(MaxRetryDelay * ((1 + random.Next(1000)) / 1000.0), time, stopping);
        }

        uplink.ReportForgotten(new StoreException(ErrorCode.DataOutdated, damage));
    }

    private async Task<StopAdvice> AdviseAsync(CancellationToken stopping)
    {
        var placement = silo.Placement;
        var committed = StopDecider.FindCommitted(NoPositions, await QueryAsync(stopping));
        await Task.Delay(LagAllowance, time, stopping);

        // 1. This datacenter stops reporting its positions. 2. It asks for those of the others. Two that do so at once cannot both count on the other.
        silo.IsWithdrawing = true;
        var advice = new StopDecider(placement, silo.Local).Decide(committed, await QueryAsync(stopping), NoPositions);
        return placement == silo.Placement ? advice : StopAdvice.Unknown("The topology is changing.");
    }

    // A silo whose storage did not open has no ticks, which would end the query.
    private async Task<IReadOnlyDictionary<DatacenterId, PositionAnswer>> QueryAsync(CancellationToken stopping)
    {
        var query = silo.QueryPositionsAsync(silo.Now);
        await Task.WhenAny(query, TimeOutAsync());
        stopping.ThrowIfCancellationRequested();
        return query.IsCompleted ? await query : new Dictionary<DatacenterId, PositionAnswer>();

        // WhenAny would observe a cancelled delay on the thread pool, which breaks the deterministic order of a simulation.
        async Task TimeOutAsync() => await Task.Delay(QueryTimeout, time, stopping);
    }

    [LoggerMessage(6601, LogLevel.Error,
        "The records of {Datacenter} are damaged: {Damage}. None of the damaged data was served. It will copy all records from the other datacenters as " +
        "soon as every bucket has a majority without it; /health/ready says what it waits for. Check the disk")]
    private partial void LogDamaged(string datacenter, string damage);
}
