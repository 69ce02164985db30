using OrleansStore.Client;

namespace OrleansStore.TestKit.Behaviours;

/// <content>A near cache in front of the store.</content>
public abstract partial class StoreBehaviour
{
    [Fact]
    public async Task NearCache_AnswersFromMemory_UntilTheRecordChanges()
    {
        await using var cache = await NearCache.OpenAsync(Store, new NearCacheOptions { Prefix = _id, MaxAge = TimeSpan.FromHours(1) });
        await Until.TrueAsync("a read is answered from memory", async () => await cache.GetAsync(Key("a")) is null && cache.Hits > 0);

        await PutAsync(Key("a"), "1");
        await Until.TrueAsync("the put is seen", async () => (await cache.GetAsync(Key("a")))?.GetText() == "1");
        (await Store.DeleteAsync(Key("a"))).ThrowIfNotApplied();
        await Until.TrueAsync("the delete is seen", async () => await cache.GetAsync(Key("a")) is null);
    }
}
