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

    [PostgresFact, Trait("Category", "Long")]
    public async Task MissingTablesOfASleepingBucket_AreFoundAtTheStart_AndRepaired()
    {
        const string count = "SELECT count(*) FROM orleansstore.sorted_table WHERE bucket >> 40 > 0 AND size_bytes > 0";
        await using var pairs = await SiloPairs.StartAsync(new() { HibernateAfter = TimeSpan.FromSeconds(2), Tables = new() { ChangeBytes = 65_536 } });
        await pairs.Engine(0, 0).Store.PutKeyspaceAsync(new KeyspaceWish("cold") { Buckets = 1, Primary = "dc1" }, CancellationToken.None);
        (await pairs.Store(0, 0).InKeyspace("cold").PutAsync("large", new byte[500_000])).ThrowIfNotApplied();
        await UntilAllAsync("every datacenter has tables", async datacenter => (long)(await pairs.ExecuteAsync(datacenter, count))! > 0);
        var bucket = new BucketId(0) { Keyspace = pairs.Engine(0, 0).Datacenter.Buckets.Placement.Topology.FindKeyspace("cold")!.Id };
        await Until.TrueAsync(
            "the bucket sleeps", () => !SiloPairs.All().Any(each => pairs.Engine(each.Datacenter, each.Silo).Datacenter.Buckets.IsAwake(bucket)), seconds: 60);
        await Task.WhenAll(pairs.StopSiloAsync(1, 0), pairs.StopSiloAsync(1, 1));
        await pairs.ExecuteAsync(1, "DELETE FROM orleansstore.sorted_table WHERE bucket >> 40 > 0");

        await Task.WhenAll(pairs.StartSiloAsync(1, 0), pairs.StartSiloAsync(1, 1));

        await Until.TrueAsync("the damage is reported", () => pairs.Log.Count("that one is missing") > 0, seconds: 60);
        await Until.TrueAsync("dc2 has tables again", async () => (long)(await pairs.ExecuteAsync(1, count))! > 0, seconds: 60);
        await Until.TrueAsync("dc1 may stop", async () => (await pairs.Engine(0, 0).Store.AdviseStopAsync()).IsSafe, seconds: 60);
        Assert.All(Enumerable.Range(0, SiloPairs.Silos), silo => Assert.DoesNotContain(
            pairs.Engine(1, silo).Store.Readiness.Reasons, static reason => reason.Text.Contains("is damaged", StringComparison.Ordinal)));
    }

    [PostgresFact]
    public async Task Split_DividesTheTables_InBothSilosOfEveryDatacenter()
    {
        const string children = "SELECT count(DISTINCT bucket) FROM orleansstore.sorted_table WHERE bucket BETWEEN 16 AND 31 AND size_bytes > 0";
        const string parents = "SELECT count(DISTINCT bucket) FROM orleansstore.sorted_table WHERE bucket < 16 AND size_bytes > 0";
        await using var pairs = await SiloPairs.StartAsync(new() { HibernateAfter = TimeSpan.FromMinutes(1), Tables = new() { ChangeBytes = 4_096 } });
        var keys = Enumerable.Range(0, 96).Select(static i => $"split-{i}").ToList();
        await Parallel.ForEachAsync(keys, async (key, token) =>
            (await pairs.Store(0, 0).PutTextAsync(key, key.PadRight(5_000), cancellationToken: token)).ThrowIfNotApplied());
        await UntilAllAsync("most buckets have tables", async datacenter => (long)(await pairs.ExecuteAsync(datacenter, parents))! > SiloPairs.Buckets / 2);

        // The silo without the links gets the order.
        await pairs.Engine(1, pairs.HolderOf(1) == 0 ? 1 : 0).Datacenter.Splits
            .SplitAsync("default", 2 * SiloPairs.Buckets, isDryRun: false, CancellationToken.None);

        await Until.TrueAsync(
            "all silos know that the split has ended",
            () => SiloPairs.All().All(each => pairs.Engine(each.Datacenter, each.Silo).Datacenter.Splits.Describe("default").Buckets == 2 * SiloPairs.Buckets));
        await UntilAllAsync("most children have tables", async datacenter => (long)(await pairs.ExecuteAsync(datacenter, children))! > SiloPairs.Buckets / 2);
        await Task.WhenAll(SiloPairs.All().Select(async (each, index) =>
        {
            var store = pairs.Store(each.Datacenter, each.Silo);
            foreach (var key in keys.Where((_, i) => i % (SiloPairs.Datacenters * SiloPairs.Silos) == index))
            {
                Assert.Equal(key.PadRight(5_000), await store.GetTextAsync(key));
                (await store.PutTextAsync(key, "after")).ThrowIfNotApplied();
            }
        }));
    }

    private static Task<TimeSpan> UntilAllAsync(string condition, Func<int, Task<bool>> check) => Until.TrueAsync(
        condition, async () => !(await Task.WhenAll(Enumerable.Range(0, SiloPairs.Datacenters).Select(check))).Contains(false), seconds: 60);
}
