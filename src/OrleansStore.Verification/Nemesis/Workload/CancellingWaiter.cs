using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Holds a lock, waits for it a second time, and cancels that wait at a random moment. The waiter must then be gone from the queue.</summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of the lock names. No other client uses it.</param>
/// <param name="random">The source of its choices.</param>
/// <param name="clock">The time of the run.</param>
internal sealed class CancellingWaiter(HttpStore store, string prefix, SplitMix64 random, NemesisClock clock)
{
    private static readonly LockOptions Terms = new() { TimeToLive = HolderTerms.TimeToLive };

    // A cancelled call waits longer than this if the store does not confirm that it left the queue. Such a round proves nothing.
    private static readonly TimeSpan Confirmed = TimeSpan.FromSeconds(1);

    private int _round;

    /// <summary>The violations found, one sentence each.</summary>
    public List<string> Violations { get; } = [];

    public Task RunAsync(CancellationToken stop) => HolderTerms.RepeatAsync(CancelOnceAsync, clock, stop);

    private async Task CancelOnceAsync(CancellationToken stop)
    {
        // A new name for each round, so that the remains of a failed round are not blamed on the next.
        var name = $"{prefix}{++_round}";
        var held = await store.AcquireLockAsync(name, Terms, stop).ConfigureAwait(false);
        await using var release = held.ConfigureAwait(false);

        // Short delays race with the first request, and long ones with a poll.
        var delay = TimeSpan.FromMilliseconds(1 + random.Next(random.Next(2) == 0 ? 10 : 1_000));
        var cancelledAt = clock.Now + delay;
        using var cancellation = new CancellationTokenSource(delay, clock.Provider);
        try
        {
            // It succeeds only if the first lock was lost meanwhile.
            var second = await store.AcquireLockAsync(name, Terms, cancellation.Token).ConfigureAwait(false);
            await second.DisposeAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            if (clock.Now - cancelledAt < Confirmed && await store.FindLockAsync(name, stop).ConfigureAwait(false) is { Waiters: > 0 })
            {
                Violations.Add($"a waiter for the lock {name} was cancelled, but is still in its queue.");
            }
        }

        await Task.Delay(Confirmed, clock.Provider, stop).ConfigureAwait(false);
    }
}
