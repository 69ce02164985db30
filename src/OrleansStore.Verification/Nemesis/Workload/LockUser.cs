using System.Globalization;
using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>
/// A workload that repeatedly acquires a lock and writes under it. It then releases the lock, abandons it, or pauses until it is lost and still tries to write.
/// </summary>
internal sealed class LockUser(HttpStore store, IReadOnlyList<StoreKey> names, SplitMix64 random, NemesisClock clock)
{
    private static readonly LockOptions Terms = new() { TimeToLive = HolderTerms.TimeToLive };

    /// <summary>The locks that this client held, and when.</summary>
    public List<(StoreKey Name, LockTenure Tenure)> Tenures { get; } = [];

    /// <summary>One sentence for each incorrect response.</summary>
    public List<string> Violations { get; } = [];

#pragma warning disable CA1859 // The store implements the interface through default methods, which its class does not expose.
    private ILockSource Locks => store;
#pragma warning restore CA1859

    public Task RunAsync(CancellationToken stop) => HolderTerms.RepeatAsync(UseAsync, clock, stop);

    /// <summary>The record that a lock protects.</summary>
    public static StoreKey ProtectedBy(StoreKey name) => StoreKey.FromText($"{name.GetText()}/holder");

    private async Task UseAsync(CancellationToken stop)
    {
        var name = names[random.Next(names.Count)];
        var requestedAt = clock.Now;
        if (await Locks.TakeLockAsync(name, Terms, waits: true, timeout: null, stop).ConfigureAwait(false) is not { } place)
        {
            return;
        }

        // If the response was slow, confirm the lock with a keep-alive even though it was reported as held.
        var standing = place.IsHeld && clock.Now - requestedAt < HolderTerms.TimeToLive / 2 ? LockStanding.Held : LockStanding.Waiting;
        while (standing == LockStanding.Waiting)
        {
            requestedAt = clock.Now;
            standing = await Locks.KeepLockAsync(place.Token, timeout: null, stop).ConfigureAwait(false);
        }

        if (standing == LockStanding.Held)
        {
            var tenure = new LockTenure(place.Token.Fence.Value, requestedAt, clock.Now) { BelievedUntil = requestedAt + HolderTerms.Belief };
            Tenures.Add((name, tenure));
            await HoldAsync(place.Token, tenure, stop).ConfigureAwait(false);
        }
    }

    private async Task HoldAsync(LockToken token, LockTenure tenure, CancellationToken stop)
    {
        var fenced = store.ProtectedBy(token);
        for (var steps = 1 + random.Next(6); steps > 0; steps--)
        {
            await Task.Delay(HolderTerms.DrawPause(random), clock.Provider, stop).ConfigureAwait(false);
            if (random.Next(2) == 0)
            {
                var requestedAt = clock.Now;
                if (await Locks.KeepLockAsync(token, timeout: null, stop).ConfigureAwait(false) != LockStanding.Held)
                {
                    Lose(token, tenure, "a keep-alive");
                    return;
                }

                tenure.BelievedUntil = requestedAt + HolderTerms.Belief;
            }

            try
            {
                var written = await fenced.PutAsync(
                    ProtectedBy(token.Name), tenure.Fence.ToString(CultureInfo.InvariantCulture), cancellationToken: stop).ConfigureAwait(false);
                if (written is WriteOutcome.Applied applied)
                {
                    tenure.Writes.Add(applied.Revision.Value);
                }
            }
            catch (OutcomeUnknownException)
            {
                // The write has no revision to check. The tenure continues.
            }
            catch (StoreException refusal) when (refusal.Code == ErrorCode.LockLost)
            {
                Lose(token, tenure, "a write");
                return;
            }
        }

        if (random.Next(3) > 0)
        {
            // From this point on, the next waiter may hold the lock.
            tenure.BelievedUntil = Min(tenure.BelievedUntil, clock.Now);
            await Locks.ReleaseLockAsync(token, timeout: null, stop).ConfigureAwait(false);
        }
    }

    private void Lose(LockToken token, LockTenure tenure, string what)
    {
        var now = clock.Now;
        if (now < tenure.BelievedUntil)
        {
            Violations.Add(
                $"{what} under the lock {token.Name.GetText()} with fencing token {tenure.Fence} reported the lock as lost " +
                $"{(tenure.BelievedUntil - now).TotalSeconds:F3} s before its promised end.");
        }

        tenure.BelievedUntil = Min(tenure.BelievedUntil, now);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
