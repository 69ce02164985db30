using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Damage;

/// <summary>Reads the log and the snapshots from time to time, so that damage is found while the other datacenters still have good copies.</summary>
/// <param name="datacenter">The name of the datacenter.</param>
/// <param name="scrubAsync">Performs one pass in the background.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class RecordScrubber(string datacenter, Func<ScrubPace, Task> scrubAsync, TimeProvider time, ILogger logger)
{
    public const long BytesPerSecond = 8 << 20;

    // The scrub pauses after this many bytes.
    private const long StepBytes = 1 << 20;

    // The errno of a read that the device could not perform.
    private const int DeviceError = 5;

    // The first pass comes early, or a process that is restarted daily would never run one.
    private static readonly TimeSpan MaxFirstDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger;
    private long _bytes;
    private long _pausedAtBytes;
    private long _passes;

    /// <summary>Publishes the progress.</summary>
    public void Observe(Meter meter)
    {
        KeyValuePair<string, object?> label = new("datacenter", datacenter);
        meter.CreateObservableCounter(
            "orleansstore.scrub.read", () => new Measurement<long>(Volatile.Read(ref _bytes), label), "By", "Verified bytes of the log and snapshots.");
        meter.CreateObservableCounter(
            "orleansstore.scrub.passes", () => new Measurement<long>(Volatile.Read(ref _passes), label), "{pass}", "Complete scrubs that found no damage.");
    }

    /// <summary>Scrubs until it finds damage.</summary>
    /// <param name="interval">The pause between two passes.</param>
    /// <param name="stopping">Ends the scrub.</param>
    /// <returns>A description of the damage.</returns>
    public async Task<string> FindDamageAsync(TimeSpan interval, CancellationToken stopping)
    {
        var early = interval < MaxFirstDelay ? interval : MaxFirstDelay;
        var (pause, isSuspected) = (early, false);
        while (true)
        {
            await Task.Delay(pause, time, stopping);
            try
            {
                await scrubAsync(bytes => PaceAsync(bytes, stopping));
                Interlocked.Increment(ref _passes);
                (pause, isSuspected) = (interval, false);
            }
            catch (Exception damage) when (damage is CorruptionException or IOException { HResult: DeviceError })
            {
                if (isSuspected)
                {
                    return damage.Message;
                }

                // A refill is costly, and a pass does not lock out writers. So only damage that the next pass finds again counts.
                (pause, isSuspected) = (RecheckDelay, true);
            }
            catch (Exception failure) when (failure is StoreException or IOException or UnauthorizedAccessException)
            {
                LogInterrupted(datacenter, early, failure.Message);
                pause = early;
            }
        }
    }

    private async ValueTask PaceAsync(long bytes, CancellationToken stopping)
    {
        stopping.ThrowIfCancellationRequested();
        var unpaid = Interlocked.Add(ref _bytes, bytes) - _pausedAtBytes;
        if (unpaid >= StepBytes)
        {
            _pausedAtBytes += unpaid;
            await Task.Delay(TimeSpan.FromSeconds((double)unpaid / BytesPerSecond), time, stopping);
        }
    }

    [LoggerMessage(6600, LogLevel.Warning, "{Datacenter} could not finish the scrub of its records, and tries again in {Delay}: {Reason}")]
    private partial void LogInterrupted(string datacenter, TimeSpan delay, string reason);
}
