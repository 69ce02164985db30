using Orleans.Streams;
using OrleansStore.Client;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Tests.Support;
using Xunit.Abstractions;

namespace OrleansStore.Orleans.Tests.Streams;

[Collection(StoreSilo.Collection), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class StreamFailoverTests(ITestOutputHelper output)
{
    private const int Streams = 1000;
    private const int EventsPerStream = 100;
    private const int Events = Streams * EventsPerStream;

    [Fact]
    public async Task EveryEvent_IsStoredOnceAndArrivesInOrder_WhenADatacenterAndASiloAreKilled()
    {
        await using var datacenters = await OrleansProcesses.StartAsync(_ => "--buckets 4 --primary dc1");
        await using var application = new Application([.. datacenters.Clients.Select(client => client.Address.ToString())]);
        await application.StartAsync();
        var sent = 0;

        await Task.WhenAll(Enumerable.Range(0, Streams).Select(async key =>
        {
            var stream = application.Client.GetStreamProvider("events").GetStream<long>("numbers", $"{key}");
            for (var number = 0; number < EventsPerStream; number++)
            {
                await stream.OnNextAsync(number);
                await (Interlocked.Increment(ref sent) switch
                {
                    Events / 3 => datacenters[0].KillAsync(),
                    2 * Events / 3 => KillSiloAsync(application),
                    _ => Task.CompletedTask,
                });
            }
        }));

        await Until.TrueAsync("each stream has its last event", async () =>
        {
            await Task.Delay(1000);
            return ReadDeliveries(application).Count(stream => stream.Contains(EventsPerStream - 1)) == Streams;
        }, seconds: 300);
        var deliveries = ReadDeliveries(application);
        Assert.All(deliveries, stream => Assert.Equal(Enumerable.Range(0, EventsPerStream), stream.Distinct()));
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [datacenters.Clients[1].Address], Timeout = TimeSpan.FromMinutes(1) });
        var batches = await store.ScanAsync("orleans/streams/").Where(item => item.ContentType == EventBatch.ContentType).ToListAsync();
        Assert.Equal(Events, batches.Sum(batch => EventBatch.TryDecode(batch.Value.Span, 0)!.Count));
        output.WriteLine($"{deliveries.Sum(stream => stream.Count()) - Events} deliveries were repeated.");
    }

    /// <summary>Kills the silo that has received the most events, once there is one.</summary>
    private static async Task KillSiloAsync(Application application)
    {
        var silos = Enumerable.Range(0, Application.Size).Select(silo => application[silo]).ToList();
        await Until.TrueAsync("deliveries have begun", () => silos.Any(silo => silo.Output.Contains("event ")));
        await silos.MaxBy(silo => silo.Output.Length)!.KillAsync();
    }

    /// <summary>The silos print each delivery with the machine's monotonic time, so the record of a killed silo survives.</summary>
    private static ILookup<string, int> ReadDeliveries(Application application) => Enumerable.Range(0, Application.Size)
        .SelectMany(silo => application[silo].Output.Split('\n'))
        .Select(line => line.Split(' '))
        .Where(words => words is ["event", _, _, _])
        .OrderBy(words => long.Parse(words[3]))
        .ToLookup(words => words[1], words => int.Parse(words[2]));
}
