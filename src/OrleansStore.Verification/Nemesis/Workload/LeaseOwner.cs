using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>
/// A workload that repeatedly creates a lease, attaches records in many buckets to it, and checks that they exist. It then revokes the lease, abandons it, or
/// pauses until it has expired and still tries to write.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of its keys. No other owner uses it.</param>
/// <param name="random">The source of its random choices.</param>
/// <param name="clock">The time of the run.</param>
internal sealed class LeaseOwner(HttpStore store, string prefix, SplitMix64 random, NemesisClock clock)
{
    private int _lastKey;

    /// <summary>All leases that it created.</summary>
    public List<LeaseId> Leases { get; } = [];

    /// <summary>One sentence for each incorrect response.</summary>
    public List<string> Violations { get; } = [];

#pragma warning disable CA1859 // The store implements the interface through default methods, which its class does not expose.
    private ILeaseSource Source => store;
#pragma warning restore CA1859

    public Task RunAsync(CancellationToken stop) => HolderTerms.RepeatAsync(OwnAsync, clock, stop);

    private async Task OwnAsync(CancellationToken stop)
    {
        var believedUntil = clock.Now + HolderTerms.Belief;
        var lease = await Source.MakeLeaseAsync(HolderTerms.TimeToLive, timeout: null, stop).ConfigureAwait(false);
        Leases.Add(lease);
        var (records, options) = (new List<StoreKey>(), new WriteOptions { Lease = lease });
        for (var steps = 2 + random.Next(10); steps > 0; steps--)
        {
            await Task.Delay(HolderTerms.DrawPause(random), clock.Provider, stop).ConfigureAwait(false);
            if (random.Next(4) > 0)
            {
                var requestedAt = clock.Now;
                var lives = await Source.KeepLeaseAsync(lease, timeout: null, stop).ConfigureAwait(false);
                Expect(lives, lease, believedUntil, "a keep-alive reported that it had ended");
                believedUntil = lives ? requestedAt + HolderTerms.Belief : TimeSpan.Zero;
            }

            await PutAsync(lease, options, records, believedUntil, stop).ConfigureAwait(false);
            if (records.Count > 0)
            {
                var key = records[random.Next(records.Count)];
                var item = await store.GetAsync(key, cancellationToken: stop).ConfigureAwait(false);
                Expect(item is not null, lease, believedUntil, $"its record {key.GetText()} was gone");
            }
        }

        if (random.Next(3) > 0)
        {
            await Source.EndLeaseAsync(lease, timeout: null, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Puts a record under a new key, so that a delayed write cannot affect any other record.</summary>
    private async Task PutAsync(LeaseId lease, WriteOptions options, List<StoreKey> records, TimeSpan believedUntil, CancellationToken stop)
    {
        var key = StoreKey.FromText($"{prefix}{++_lastKey}");
        try
        {
            if (await store.PutAsync(key, "here"u8.ToArray(), options: options, cancellationToken: stop).ConfigureAwait(false) is WriteOutcome.Applied)
            {
                records.Add(key);
            }
        }
        catch (OutcomeUnknownException)
        {
            // The record may not exist, so it is not checked. The lease continues.
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.LeaseEnded)
        {
            Expect(false, lease, believedUntil, "a put reported that it had ended");
        }
    }

    private void Expect(bool isSo, LeaseId lease, TimeSpan believedUntil, string otherwise)
    {
        if (!isSo && clock.Now is var now && now < believedUntil)
        {
            Violations.Add($"the lease {lease}: {otherwise} {(believedUntil - now).TotalSeconds:F3} s before its promised end.");
        }
    }
}
