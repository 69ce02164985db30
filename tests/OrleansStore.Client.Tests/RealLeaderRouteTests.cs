using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Client.Tests;

[Trait("Category", "Integration")]
public sealed class RealLeaderRouteTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    [Fact]
    public async Task Client_SendsEachKeyToItsLeader()
    {
        // The fake clock is never advanced, so every datacenter has the same measured round-trip time.
        var options = new StoreClientOptions { Endpoints = [.. real.Addresses], LearnsEndpoints = false, AttemptTimeout = CallOptions.MaxTimeout };
        using var store = new HttpStore(options, new FakeTimeProvider(DateTimeOffset.UtcNow));
        StoreKey[] keys = [.. Enumerable.Range(0, 32).Select(i => StoreKey.FromText($"led/{i}"))];
        using var warm = real.Connect();
        await warm.GetManyAsync(keys);

        await Until.TrueAsync("no response names another leader", async () =>
        {
            var before = store.LeaderHints;
            foreach (var key in keys)
            {
                await store.GetAsync(key);
            }

            return before > 0 && store.LeaderHints == before;
        });
    }
}
