using System.Diagnostics.Metrics;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Damage;

/// <summary>Starts one refill for the first damage that a start, a replica, the log or the scrub finds. Safe for concurrent use.</summary>
internal sealed class DamageResponse : IDisposable
{
    private static readonly Pacing RefillPacing = new(TimeSpan.Zero, TimeSpan.FromSeconds(5), maxRetryDelay: TimeSpan.FromMinutes(1));

    private readonly Meter _meter = new("OrleansStore.Scrub");
    private readonly TaskCompletionSource _responded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WorkGroup _work;
    private readonly BucketSilo _silo;
    private readonly RecordScrubber _scrubber;
    private readonly RecordRefill _refill;
    private int _isFound;

    public DamageResponse(BucketSilo silo, IDatacenterUplink uplink, IDataDirectory home, WorkGroup work, DatacenterEnvironment environment)
    {
        (_silo, _work) = (silo, work);
        _scrubber = new RecordScrubber(uplink.Local.Name, pace => home.ScrubAsync(silo.Gate.IsHere, pace, work.Stopping), OnDamage, work);
        _refill = new RecordRefill(silo, uplink, environment.Time, environment.Logger);
        _scrubber.Observe(_meter);
        _refill.Observe(_meter);
        silo.DamageFound += damage => OnDamage(damage.Message);
        work.Stopping.Register(() => _responded.TrySetCanceled(work.Stopping));
    }

    /// <inheritdoc cref="RecordRefill.Problem"/>
    public string? Problem => _refill.Problem;

    /// <summary>Completes when the datacenter has given up its damaged data. It is cancelled if the datacenter stops before that.</summary>
    public Task Responded => _responded.Task;

    public void StartScrub() => _scrubber.Start(_silo.Options.ScrubInterval);

    /// <summary>Takes over a failure of the whole storage, if damage caused it and the other datacenters can replace the data.</summary>
    /// <returns>False if the failure must end the process.</returns>
    public bool TryRefill(Exception failure)
    {
        if ((failure as CorruptionException ?? failure.InnerException as CorruptionException) is not { File: not null } damage || !_refill.IsPossible)
        {
            return false;
        }

        OnDamage(damage.Message);
        return true;
    }

    public void Dispose() => _meter.Dispose();

    private void OnDamage(string damage)
    {
        if (Interlocked.Exchange(ref _isFound, 1) == 0)
        {
            _work.Start("record-refill", RefillPacing, async stopping =>
            {
                await _refill.RunAsync(damage, stopping);
                _responded.TrySetResult();
                return Worker.UntilWoken;
            });
        }
    }
}
