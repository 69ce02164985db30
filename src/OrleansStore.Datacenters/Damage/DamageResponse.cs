using System.Diagnostics.Metrics;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Damage;

/// <summary>Starts one refill for the first damage that a start, a replica, the log or the scrub finds. Safe for concurrent use.</summary>
internal sealed class DamageResponse : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Scrub");
    private readonly TaskCompletionSource<string> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly BucketSilo _silo;
    private readonly RecordScrubber _scrubber;
    private readonly RecordRefill _refill;

    public DamageResponse(BucketSilo silo, IDatacenterUplink uplink, IDataDirectory home, TaskScheduler background, DatacenterEnvironment environment)
    {
        _silo = silo;
        var work = new BackgroundWork(background, _stop.Token);
        _scrubber = new RecordScrubber(
            uplink.Local.Name, pace => work.Start(() => home.ScrubAsync(silo.Gate.IsHere, pace, work.Stopping)), environment.Time, environment.Logger);
        _refill = new RecordRefill(silo, uplink, environment.Time, environment.Logger);
        _scrubber.Observe(_meter);
        _refill.Observe(_meter);
        silo.DamageFound += damage => _found.TrySetResult(damage.Message);
    }

    /// <inheritdoc cref="RecordRefill.Problem"/>
    public string? Problem => _refill.Problem;

    /// <summary>Waits for damage and responds to it. <see cref="Stop"/> cancels it.</summary>
    public async Task RunAsync() => await _refill.RunAsync(await _found.Task, _stop.Token);

    /// <summary>Scrubs the open storage until it finds damage. <see cref="Stop"/> cancels it.</summary>
    public async Task ScrubAsync() => _found.TrySetResult(await _scrubber.FindDamageAsync(_silo.Options.ScrubInterval, _stop.Token));

    /// <summary>Takes over a failure of the whole storage, if damage caused it and the other datacenters can replace the data.</summary>
    /// <returns>False if the failure must end the process.</returns>
    public bool TryRefill(Exception failure)
    {
        if ((failure as CorruptionException ?? failure.InnerException as CorruptionException) is not { File: not null } damage || !_refill.IsPossible)
        {
            return false;
        }

        _found.TrySetResult(damage.Message);
        return true;
    }

    /// <remarks>It cancels on the caller's thread. The thread pool would break the order that a simulation must keep.</remarks>
    public void Stop()
    {
        _stop.Cancel();
        _found.TrySetCanceled(_stop.Token);
    }

    public void Dispose()
    {
        _meter.Dispose();
        _stop.Dispose();
    }
}
