using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage.Log;

namespace OrleansStore.Datacenters.Links;

/// <summary>The external dependencies of the links. They are injected so that a simulated run can control all of them.</summary>
/// <param name="Scheduler">
/// The scheduler for all work of the links. It must run one task at a time (<see cref="TaskScheduler.MaximumConcurrencyLevel"/> is 1). In production it is the
/// exclusive scheduler of a <see cref="ConcurrentExclusiveSchedulerPair"/>.
/// </param>
/// <param name="Time">Clocks and timers.</param>
/// <param name="Random">Jitter and session ids; used on the scheduler only.</param>
/// <param name="Logger">The logger of the links.</param>
public sealed record LinkEnvironment(TaskScheduler Scheduler, TimeProvider Time, IRandomSource Random, ILogger Logger)
{
    /// <summary>Returns the reason why a peer with a valid hello must not connect yet, or null if it may. Called on the scheduler.</summary>
    internal Func<PeerIdentity, Goodbye?> FindObjection { get; init; } = static _ => null;

    /// <summary>Postpones control messages while the process is busy. It is null unless the scheduler runs on the thread pool.</summary>
    internal LateWakeups? Wakeups { get; init; }

    internal MonotonicTime Now => new(Time.GetElapsedTime(0, Time.GetTimestamp()).Ticks);

    internal long WallTicks => (Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks;

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Scheduler);
        ArgumentNullException.ThrowIfNull(Time);
        ArgumentNullException.ThrowIfNull(Random);
        ArgumentNullException.ThrowIfNull(Logger);
        if (Scheduler.MaximumConcurrencyLevel != 1)
        {
            throw new ArgumentException($"The links need a scheduler that runs one task at a time, not {Scheduler.MaximumConcurrencyLevel}.");
        }
    }
}
