using System.Net;
using OrleansStore.Client;
using OrleansStore.Queues;
using OrleansStore.Samples.Orders;
using Xunit.Abstractions;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class OrderSampleFailoverTests(ITestOutputHelper output)
{
    [Fact]
    public async Task TwoInstances_SellTheStockExactly_AndShipOnce_WhenAnInstanceAndADatacenterAreKilled()
    {
        await using var datacenters = await OrleansProcesses.StartAsync(_ => "--buckets 4 --primary dc1");
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [datacenters.Clients[1].Address], Timeout = TimeSpan.FromMinutes(1) });
        using var folder = new TestFolder();
        using HttpClient doomed = NewClient(), surviving = NewClient();
        await using SiloRun first = Start(doomed), second = Start(surviving);
        await Until.TrueAsync("both instances listen", () => first.Output.Contains("Application started") && second.Output.Contains("Application started"));
        await store.PutAsync(Keys.Stock("tea"), "30").ThrowIfNotApplied();
        var (answered, repeated) = (0, 0);

        var answers = await Task.WhenAll(Enumerable.Range(0, 200).Select(BuyAsync));

        Assert.Equal((30, 170), (answers.Count(status => status == HttpStatusCode.OK), answers.Count(status => status == HttpStatusCode.Conflict)));
        await Until.TrueAsync("the queue is empty", async () => await store.GetTextAsync(Keys.ShipmentCount) == "30"
            && await store.Queue<ShippingJob>(Keys.Shipping).GetStatisticsAsync() is { Waiting: 0, Running: 0, Dead: 0 });
        Assert.Equal(("0", "30"), (await store.GetTextAsync(Keys.Stock("tea")), await store.GetTextAsync(Keys.ShipmentCount)));
        for (var id = 0; id < answers.Length; id++)
        {
            Assert.Equal(answers[id] == HttpStatusCode.OK, await store.ExistsAsync(Keys.Shipment($"{id}")));
        }

        output.WriteLine($"{repeated} buyers lost their connection and repeated the request.");

        static HttpClient NewClient() => new() { BaseAddress = new Uri($"http://127.0.0.1:{FreePorts.Take()}") };

        SiloRun Start(HttpClient client) => SiloRun.OfRelease(
            BuiltFiles.Output("client/samples/OrleansStore.Samples.Orders"), folder.Path,
            $"--urls {client.BaseAddress} --ConnectionStrings:orleansstore {string.Join(',', datacenters.Clients.Select(each => each.Address))}");

        async Task<HttpStatusCode> BuyAsync(int id)
        {
            try
            {
                var status = await OrderSampleTests.BuyAsync(id % 2 == 0 ? doomed : surviving, id, $"buyer-{id}");
                await (Interlocked.Increment(ref answered) == 1 ? Task.WhenAll(first.KillAsync(), datacenters[0].KillAsync()) : Task.CompletedTask);
                return status;
            }
            catch (HttpRequestException) when (id % 2 == 0)
            {
                Interlocked.Increment(ref repeated);
                return await OrderSampleTests.BuyAsync(surviving, id, $"buyer-{id}");
            }
        }
    }
}
