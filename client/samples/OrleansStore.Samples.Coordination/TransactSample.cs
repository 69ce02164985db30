using OrleansStore.Client;

namespace OrleansStore.Samples.Coordination;

/// <summary>Moves money between two accounts from several callers at once.</summary>
internal static class TransactSample
{
    public static async Task RunAsync(IStore store)
    {
        await store.Transact().PutJson("accounts/alice", new Account(100)).PutJson("accounts/bob", new Account(0)).CommitAsync();

        var paid = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => TryPayAsync(store, 30)));

        var accounts = await store.AsJson<Account>().GetManyAsync(["accounts/alice", "accounts/bob"]);
        Console.WriteLine($"{paid.Count(isPaid => isPaid)} payments; alice has {accounts[0]?.Value.Balance}, bob has {accounts[1]?.Value.Balance}");
    }

    // The function runs again if another caller has changed an account meanwhile, so it must not have other side effects.
    private static async Task<bool> TryPayAsync(IStore store, int amount) => await store.TransactAsync(async tx =>
    {
        var accounts = tx.AsJson<Account>();
        var (alice, bob) = (await accounts.GetAsync("accounts/alice"), await accounts.GetAsync("accounts/bob"));
        if (alice is null || bob is null || alice.Value.Balance < amount)
        {
            return false;
        }

        await accounts.UpdateAsync(alice.Key, new Account(alice.Value.Balance - amount));
        await accounts.UpdateAsync(bob.Key, new Account(bob.Value.Balance + amount));
        return true;
    });

    private sealed record Account(int Balance);
}
