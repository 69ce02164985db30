using System.Security.Claims;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Datacenters of several silos follow a topology that changes.</summary>
[Trait("Category", "Slow")]
public sealed class PairTopologyTests
{
    private const int Keys = 40;

    [PostgresFact, Trait("Category", "Long")]
    public async Task Keyspace_KeepsItsRecords_WhileADatacenterOfTwoSilosTakesEveryPart()
    {
        await using var pairs = await SiloPairs.StartAsync();
        var asked = pairs.Engine(2, 1 - pairs.HolderOf(2)).Store;
        KeyspacePolicy[] policies =
        [
            new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" },
            new() { Witness = "", Asynchronous = ["dc3"] },
            new() { Asynchronous = [] },
            new() { Synchronous = ["dc3"] },
        ];
        for (var step = 0; step < policies.Length; step++)
        {
            var changed = await asked.PutKeyspaceAsync(new KeyspaceWish("orders") { Buckets = 2, Policy = policies[step] }, CancellationToken.None);
            await Until.TrueAsync(
                $"the buckets have followed {changed.Policy}",
                async () => await asked.GetTopologyAsync() is var now && now.Epoch >= changed.Changed && now.SettledBuckets == now.Buckets);
            var orders = await asked.OpenKeyspaceAsync("orders", CancellationToken.None);
            var counted = await orders.WriteAsync(
                Transaction.Of(Operation.Increment(StoreKey.FromText("count"), 1)), default, new(TimeSpan.FromSeconds(30), new()), CancellationToken.None);
            Assert.Equal(step + 1, Assert.Single(counted.Result.Steps).Number);
        }

        await asked.DeleteKeyspaceAsync("orders", CancellationToken.None);
    }

    // Once buckets have moved, who votes in one is known only to a silo that has had it in memory. Nobody uses them here.
    [PostgresFact, Trait("Category", "Long")]
    public async Task Datacenter_IsCountedOnAgain_AfterItHasLostOneOfItsSilos()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromSeconds(1) });
        var asked = pairs.Engine(0, pairs.HolderOf(0)).Store;
        var changed = await asked.PutKeyspaceAsync(
            new KeyspaceWish("orders") { Buckets = 2, Policy = new() { Synchronous = ["dc1", "dc2", "dc3"] } }, CancellationToken.None);
        await Until.TrueAsync(
            "the buckets have followed",
            async () => await asked.GetTopologyAsync() is var now && now.Epoch >= changed.Changed && now.SettledBuckets == now.Buckets);
        var buckets = Enumerable.Range(0, SiloPairs.Buckets).Select(static number => new BucketId((uint)number)).ToList();
        var silos = SiloPairs.All().Select(each => pairs.Engine(each.Datacenter, each.Silo).Datacenter.Buckets).ToList();
        await Until.TrueAsync(
            "all know that, and all buckets sleep",
            () => Task.FromResult(silos.TrueForAll(silo => silo.Moves is { IsComplete: true } && !buckets.Exists(silo.IsAwake))),
            seconds: 60);
        var staying = pairs.HolderOf(1);

        await pairs.AbortSiloAsync(1, 1 - staying);

        await Until.TrueAsync(
            "the other silo has seen every bucket", () => Task.FromResult(pairs.Engine(1, staying).Datacenter.Buckets.VotesEverywhere()), seconds: 40);
        await Until.TrueAsync("dc1 may stop", async () => (await asked.AdviseStopAsync()).IsSafe, seconds: 60);
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task DatacenterOfTwoSilos_IsReplaced_WhicheverSiloIsAsked()
    {
        await using var pairs = await SiloPairs.StartAsync();
        using var folder = new TestFolder();
        for (var i = 0; i < Keys; i++)
        {
            (await pairs.Store(0, 0).PutTextAsync($"moving-{i}", $"{i}")).ThrowIfNotApplied();
        }

        // A keyspace comes with a topology, too, and its buckets move with the others.
        await pairs.Engine(1, 1 - pairs.HolderOf(1)).Store.PutKeyspaceAsync(new KeyspaceWish("orders") { Buckets = 4 }, CancellationToken.None);
        var paid = Transaction.Of(Operation.Put(StoreKey.FromText("17"), "paid"u8.ToArray()));
        Assert.Equal(WriteStatus.Applied, (await (await OrdersAsync(0, 0)).WriteAsync(paid, default, Context(), CancellationToken.None)).Result.Status);

        // The silo without the links is asked: it has the other one do it.
        var asked = 1 - pairs.HolderOf(1);
        var gateway = FreePorts.Take();
        var added = await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Add, "dc4") { Address = $"127.0.0.1:{gateway}" });
        var store = new OrleansStoreOptions { Datacenter = "dc4", DataDirectory = folder.Path, BucketCount = SiloPairs.Buckets, Join = added.Join };
        for (var other = 0; other < SiloPairs.Datacenters; other++)
        {
            store.Remotes[$"dc{other + 1}"] = pairs.GatewaysOf(other);
        }

        await using var newcomer = await OrleansDatacenter.StartAsync(
            new OrleansDatacenterOptions { SiloPort = FreePorts.Take(), GatewayPort = gateway, Store = store }, pairs.Log.Loggers);
        await MovedAsync();
        await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Drain, "dc1"));
        await MovedAsync();
        await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Remove, "dc1"));

        await Task.WhenAll(pairs.AbortSiloAsync(0, 0).AsTask(), pairs.AbortSiloAsync(0, 1).AsTask());
        for (var i = 0; i < Keys; i++)
        {
            // Every silo that is left has gone over to the new topology.
            Assert.Equal($"{i}", await pairs.Store(1 + (i % 2), i / 2 % 2).GetTextAsync($"moving-{i}"));
        }

        for (var silo = 0; silo < SiloPairs.Silos; silo++)
        {
            var read = await (await OrdersAsync(1 + silo, silo))
                .ReadAsync(StoreKey.FromText("17"), ReadConsistency.Linearizable, Context(), CancellationToken.None);
            Assert.Equal("paid", Encoding.ASCII.GetString(read.Result.Record!.Value.Span));
        }

        ValueTask<IStoreService> OrdersAsync(int datacenter, int silo) =>
            pairs.Engine(datacenter, silo).Store.OpenKeyspaceAsync("orders", CancellationToken.None);

        async Task<TopologyStatus> ChangeAsync(DatacenterChange change)
        {
            // Not every datacenter may have heard of the last change yet, nor this one that all buckets have moved.
            TopologyStatus? status = null;
            await Until.TrueAsync(
                $"{change} is granted",
                async () =>
                {
                    try
                    {
                        status = await pairs.Engine(1, asked).Store.ChangeDatacenterAsync(change, CancellationToken.None);
                        return true;
                    }
                    catch (StoreException reason) when (reason.Code is ErrorCode.Unsafe or ErrorCode.NotUpgraded || reason.IsTransient)
                    {
                        return false;
                    }
                },
                seconds: 60);
            return status!;
        }

        Task MovedAsync() => Until.TrueAsync(
            "all buckets have moved",
            async () => await pairs.Engine(1, asked).Store.GetTopologyAsync() is var status && status.SettledBuckets == status.Buckets,
            seconds: 90);
    }

    private static Service.RequestContext Context() => new(TimeSpan.FromSeconds(20), new ClaimsPrincipal());
}
