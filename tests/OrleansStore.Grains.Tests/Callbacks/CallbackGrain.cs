using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Callbacks;

public sealed class CallbackGrain(IStoreRouter router) : Grain, ICallbackGrain
{
    public async Task<int> WriteAndReadFileAsync(int size, bool isThroughGrains)
    {
        var options = new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) };
        IStore store = isThroughGrains ? new GrainStore(GrainFactory, options) : new GrainStore(router, options, TimeProvider.System);
        await store.Files.WriteAsync(this.GetPrimaryKeyString(), new byte[size]);
        return (await store.Files.ReadAllBytesAsync(this.GetPrimaryKeyString()))!.Length;
    }

    public async Task<int> PutAndGetBatchAsync(int count)
    {
        var store = new GrainStore(GrainFactory, new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) });
        string[] keys = [.. Enumerable.Range(0, count).Select(number => $"{{{this.GetPrimaryKeyString()}}}{number}")];
        await store.PutTextAsync(keys[0], "old").ThrowIfNotApplied();
        await store.PutManyAsync(keys.Select(static key => Operation.Put(key, "new")), new() { OnlyIfAbsent = true });
        return (await store.GetManyAsync(keys)).Count(static item => item is not null);
    }

    public async Task<int> CountRoundsInContextAsync()
    {
        var (key, scheduler, rounds, roundsInContext) = (this.GetPrimaryKeyString(), TaskScheduler.Current, 0, 0);
        IStore real = new GrainStore(router, new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) }, TimeProvider.System);
        var store = new FaultyStore(real)
        {
            // Another writer comes first in two rounds out of three.
            OnCommit = async (_, _) =>
            {
                if (rounds % 3 != 0)
                {
                    await real.IncrementAsync(key).ThrowIfNotApplied();
                }

                return null;
            },
        };

        await store.TransactAsync(tx => tx.AsJson<int>().UpdateAsync(key, UseContext()));
        await store.AsJson<int>().UpdateAsync(key, _ => UseContext());
        return roundsInContext;

        int UseContext()
        {
            // Orleans throws if GrainFactory is used outside of the grain's context.
            GrainFactory.GetGrain<ICallbackGrain>("other");
            roundsInContext += TaskScheduler.Current == scheduler ? 1 : 0;
            return ++rounds;
        }
    }
}
