using System.Globalization;
using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>A workload that transfers money between accounts in many buckets and reads all accounts atomically. The total must never change.</summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The key prefix of the accounts, which all movers share.</param>
/// <param name="random">Chooses accounts and amounts.</param>
/// <param name="clock">The time of the run.</param>
internal sealed class AccountMover(HttpStore store, string prefix, SplitMix64 random, NemesisClock clock)
{
    private const int AccountCount = 12;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>How often money was moved.</summary>
    public int Transfers { get; private set; }

    /// <summary>How often all accounts were read.</summary>
    public int Sums { get; private set; }

    /// <summary>One sentence for each incorrect response.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>The accounts.</summary>
    public IEnumerable<StoreKey> Accounts => Enumerable.Range(0, AccountCount).Select(KeyOf);

    public Task RunAsync(CancellationToken stop) => HolderTerms.RepeatAsync(WorkAsync, clock, stop);

    /// <summary>Reads all accounts.</summary>
    /// <exception cref="StoreException">They could not be read.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var read = store.Transact();
        foreach (var account in Accounts)
        {
            read.Get(account);
        }

        try
        {
            if (await read.CommitAsync(cancellationToken: cancellationToken).ConfigureAwait(false) is WriteOutcome.Applied applied
                && applied.Results.All(static result => !result.IsCompacted))
            {
                Sums++;
                var balances = applied.Results.Select(
                    static result => result.Items.IsEmpty ? 0 : long.Parse(result.Items[0].Value.Span, CultureInfo.InvariantCulture)).ToArray();
                if (balances.Sum() != 0)
                {
                    Violations.Add(
                        $"at {clock.Now.TotalSeconds:F3} s a transaction read the balances {string.Join(", ", balances)} from the accounts {prefix}0 to " +
                        $"{AccountCount - 1}. Their sum is {balances.Sum()}, although money was only moved between them.");
                }
            }
        }
        catch (StoreException refusal) when (IsUnknown(refusal))
        {
            // The cluster does not support these transactions, so no transfer has happened either.
        }
    }

    // A cluster of an earlier release has transactions over keys of one bucket only.
    private static bool IsUnknown(StoreException refusal) => refusal.Code is ErrorCode.CrossBucket or ErrorCode.NotUpgraded;

    private async Task WorkAsync(CancellationToken stop)
    {
        await Task.Delay(Pause, clock.Provider, stop).ConfigureAwait(false);
        await (random.Next(4) == 0 ? CheckAsync(stop) : MoveAsync(stop)).ConfigureAwait(false);
    }

    private async Task MoveAsync(CancellationToken cancellationToken)
    {
        var (from, amount) = (random.Next(AccountCount), 1 + random.Next(100));
        var to = (from + 1 + random.Next(AccountCount - 1)) % AccountCount;

        // The transfer is atomic, so the sum is right whether or not it fails.
        await store.Transact().Increment(KeyOf(from), -amount).Increment(KeyOf(to), amount)
            .CommitAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        Transfers++;
    }

    private StoreKey KeyOf(int account) => StoreKey.FromText($"{prefix}{account}");
}
