using System.Diagnostics.Metrics;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Damage;

/// <summary>Reads the log and the snapshots from time to time, so that damage is found while the other datacenters still have good copies.</summary>
/// <param name="datacenter">The name of the datacenter.</param>
/// <param name="scrubAsync">Performs one pass. It may block.</param>
/// <param name="report">Receives the description of damage, which ends the scrub.</param>
/// <param name="work">Runs the scrub.</param>
internal sealed class RecordScrubber(string datacenter, Func<ScrubPace, Task> scrubAsync, Action<string> report, WorkGroup work)
{
    public const long BytesPerSecond = 8 << 20;

    // The errno of a read that the device could not perform.
    private const int DeviceError = 5;

    // The first pass comes early, or a process that is restarted daily would never run one.
    private static readonly TimeSpan MaxFirstDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(1);

    private readonly RateLimiter _rate = RateLimiter.ForPacing(BytesPerSecond);
    private long _bytes;
    private long _passes;
    private bool _isSuspected;

    /// <summary>Publishes the progress.</summary>
    public void Observe(Meter meter)
    {
        KeyValuePair<string, object?> label = new("datacenter", datacenter);
        meter.CreateObservableCounter(
            "orleansstore.scrub.read", () => new Measurement<long>(Volatile.Read(ref _bytes), label), "By", "Verified bytes of the log and snapshots.");
        meter.CreateObservableCounter(
            "orleansstore.scrub.passes", () => new Measurement<long>(Volatile.Read(ref _passes), label), "{pass}", "Complete scrubs that found no damage.");
    }

    /// <summary>Starts to scrub the open storage.</summary>
    /// <param name="interval">The pause between two passes.</param>
    public void Start(TimeSpan interval)
    {
        var early = interval < MaxFirstDelay ? interval : MaxFirstDelay;
        work.Start("record-scrub", new Pacing(early, early) { IsBlocking = true }, _ => StepAsync(interval));
    }

    private async Task<TimeSpan> StepAsync(TimeSpan interval)
    {
        try
        {
            await scrubAsync(PaceAsync);
            Interlocked.Increment(ref _passes);
            _isSuspected = false;
            return interval;
        }
        catch (Exception damage) when (damage is CorruptionException or IOException { HResult: DeviceError })
        {
            if (_isSuspected)
            {
                report(damage.Message);
                return Worker.UntilWoken;
            }

            // A refill is costly, and a pass does not lock out writers. So only damage that the next pass finds again counts.
            _isSuspected = true;
            return RecheckDelay;
        }
    }

    private async ValueTask PaceAsync(long bytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        await _rate.PauseAsync(bytes, work.Time.GetTimestamp(), work.Time, work.Stopping);
    }
}
