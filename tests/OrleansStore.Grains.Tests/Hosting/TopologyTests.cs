using System.Security.Claims;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests.Hosting;

/// <summary>Datacenters come and go while the store runs on Orleans.</summary>
[Trait("Category", "Slow")]
public sealed class TopologyTests
{
    private const int Keys = 20;

    [Fact]
    public async Task Store_KeepsEveryWrite_WhenADatacenterTakesThePlaceOfAnother()
    {
        using var folder = new TestFolder();
        var gateways = Enumerable.Range(1, 4).ToDictionary(static number => number, static _ => FreePorts.Take());
        var running = new Dictionary<int, OrleansDatacenter>();
        try
        {
            foreach (var number in (int[])[1, 2, 3])
            {
                running[number] = await StartAsync(number, [1, 2, 3], join: null);
            }

            await ReadyAsync();
            for (var i = 0; i < Keys; i++)
            {
                var put = Transaction.Of(Operation.Put(StoreKey.FromText($"key/{i}"), Encoding.ASCII.GetBytes($"value {i}")));
                Assert.Equal(WriteStatus.Applied, (await running[1].Store.WriteAsync(put, default, Context(), CancellationToken.None)).Result.Status);
            }

            // Its settings are asked for nothing but the others' addresses, and theirs not at all.
            var added = await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Add, "dc4") { Address = $"127.0.0.1:{gateways[4]}" });
            running[4] = await StartAsync(4, [1, 2, 3, 4], added.Join);
            await ReadyAsync();
            await MovedAsync();
            await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Drain, "dc1"));
            await MovedAsync();
            await ChangeAsync(new DatacenterChange(DatacenterChangeKind.Remove, "dc1"));
            await Until.TrueAsync("dc1 knows of its removal", () => running[1].Store.Readiness.Reasons is [{ Code: ReadinessCodes.Removed }]);
            Assert.Equal(
                ((int[])[2, 3, 4]).Select(number => $"127.0.0.1:{gateways[number]}"),
                (await running[2].Store.GetTopologyAsync()).Datacenters.Select(static datacenter => datacenter.Address));
            await running[1].DisposeAsync();
            running.Remove(1);

            // Two of those that are left are a majority of every bucket.
            await running[2].DisposeAsync();
            running.Remove(2);
            for (var i = 0; i < Keys; i++)
            {
                var read = await running[4].Store.ReadAsync(StoreKey.FromText($"key/{i}"), ReadConsistency.Linearizable, Context(), CancellationToken.None);
                Assert.Equal($"value {i}", Encoding.ASCII.GetString(read.Result.Record!.Value.Span));
            }
        }
        finally
        {
            foreach (var datacenter in running.Values)
            {
                await datacenter.DisposeAsync();
            }
        }

        Task<OrleansDatacenter> StartAsync(int number, int[] all, string? join)
        {
            var store = new OrleansStoreOptions { Datacenter = $"dc{number}", DataDirectory = folder.Path, BucketCount = 8, Join = join };
            foreach (var other in all.Where(other => other != number))
            {
                store.Remotes[$"dc{other}"] = [new PeerEndpoint("127.0.0.1", gateways[other])];
            }

            return OrleansDatacenter.StartAsync(
                new OrleansDatacenterOptions { SiloPort = FreePorts.Take(), GatewayPort = gateways[number], Store = store }, NullLoggerFactory.Instance);
        }

        Task ReadyAsync() =>
            Until.TrueAsync("all datacenters are ready", () => running.Values.All(static datacenter => datacenter.Store.NotReadyReason is null), seconds: 90);

        async Task<TopologyStatus> ChangeAsync(DatacenterChange change)
        {
            // Not every datacenter may have heard of the last change yet, nor this one that all buckets have moved.
            TopologyStatus? status = null;
            await Until.TrueAsync($"{change} is granted", async () =>
            {
                try
                {
                    status = await running[2].Store.ChangeDatacenterAsync(change, CancellationToken.None);
                    return true;
                }
                catch (StoreException reason) when (reason.Code is ErrorCode.Unsafe or ErrorCode.NotUpgraded || reason.IsTransient)
                {
                    return false;
                }
            });
            return status!;
        }

        Task MovedAsync() => Until.TrueAsync(
            "all buckets have moved",
            async () => await running[2].Store.GetTopologyAsync() is var status && status.SettledBuckets == status.Buckets,
            seconds: 90);
    }

    private static Service.RequestContext Context() => new(TimeSpan.FromSeconds(20), new ClaimsPrincipal());
}
