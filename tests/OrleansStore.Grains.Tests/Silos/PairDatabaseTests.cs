using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Upkeep of a database that two silos share.</summary>
[Trait("Category", "Slow")]
public sealed class PairDatabaseTests
{
    [PostgresFact, Trait("Category", "Long")]
    public async Task Datacenter_KeepsItsMovedDatabase_AndDeletesTheRowsOfAKeyspaceThatWasDeletedMeanwhile()
    {
        await using var pairs = await SiloPairs.StartAsync();
        (await pairs.Store(0, 0).PutTextAsync("kept", "42")).ThrowIfNotApplied();
        var store = pairs.Engine(1, 0).Store;
        await store.PutKeyspaceAsync(new KeyspaceWish("orders") { Buckets = 4 }, CancellationToken.None);
        var orders = await store.OpenKeyspaceAsync("orders", CancellationToken.None);
        for (var i = 0; i < 16; i++)
        {
            var put = Transaction.Of(Operation.Put(StoreKey.FromText($"order-{i}"), "paid"u8.ToArray()));
            await orders.WriteAsync(put, default, new(TimeSpan.FromSeconds(30), new()), CancellationToken.None);
        }

        await UntilAllAsync("every datacenter stores the keyspace", async datacenter => await pairs.CountKeyspaceRowsAsync(datacenter) > 0);
        var holder = pairs.HolderOf(0);
        await pairs.StopSiloAsync(0, 1 - holder);
        await pairs.StopSiloAsync(0, holder);
        await pairs.MoveToCopyAsync(0);
        await store.DeleteKeyspaceAsync("orders", CancellationToken.None);

        await Task.WhenAll(pairs.StartSiloAsync(0, 0), pairs.StartSiloAsync(0, 1));

        await Until.TrueAsync("dc1 trusts its database", () => pairs.Log.Count("dc1 has its latest data") > 0, seconds: 60);
        await UntilAllAsync("the rows of the keyspace are gone", async datacenter => await pairs.CountKeyspaceRowsAsync(datacenter) == 0);
        await pairs.ReadyAsync();
        Assert.Equal("42", await pairs.Store(0, 1).GetTextAsync("kept"));
        Assert.Equal(0, pairs.Log.Count("restored from an older copy"));
    }

    private static Task<TimeSpan> UntilAllAsync(string condition, Func<int, Task<bool>> check) => Until.TrueAsync(
        condition, async () => !(await Task.WhenAll(Enumerable.Range(0, SiloPairs.Datacenters).Select(check))).Contains(false), seconds: 60);
}
