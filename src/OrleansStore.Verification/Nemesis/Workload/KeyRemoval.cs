using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Removes the keys of a run from a store that outlasts it.</summary>
internal static class KeyRemoval
{
    private const int AtATime = 32;

    // The first attempt may go to a datacenter that is down.
    private const int Tries = 3;

    // Give up on a store that does not respond, because each attempt costs a full call timeout.
    private const int MaxInARow = 2 * AtATime;

    /// <summary>Removes every key of every family there has been.</summary>
    /// <param name="families">The keys.</param>
    /// <param name="stores">One client per datacenter. Each family is deleted through one of them, and through the next if that fails.</param>
    /// <returns>How many keys may be left.</returns>
    public static async Task<int> RunAsync(KeyFamilies families, IReadOnlyList<IStore> stores)
    {
        var (left, inARow) = (0, 0);
        await Parallel.ForEachAsync(Enumerable.Range(0, families.Count), new ParallelOptions { MaxDegreeOfParallelism = AtATime }, async (family, _) =>
        {
            var keys = Enumerable.Range(family * KeyFamilies.Size, KeyFamilies.Size).Select(families.KeyOf);
            var transaction = new Transaction([], [.. keys.Select(Operation.Delete)]);
            for (var tries = 0; tries < Tries && Volatile.Read(ref inARow) < MaxInARow; tries++)
            {
                if (await IsDoneAsync(stores[(family + tries) % stores.Count], transaction).ConfigureAwait(false))
                {
                    Volatile.Write(ref inARow, 0);
                    return;
                }

                Interlocked.Increment(ref inARow);
            }

            Interlocked.Add(ref left, KeyFamilies.Size);
        }).ConfigureAwait(false);
        return left;
    }

    private static async Task<bool> IsDoneAsync(IStore store, Transaction transaction)
    {
        try
        {
            return await store.CommitAsync(transaction).ConfigureAwait(false) is WriteOutcome.Applied;
        }
        catch (StoreException)
        {
            // The caller counts the keys that remain.
            return false;
        }
    }
}
