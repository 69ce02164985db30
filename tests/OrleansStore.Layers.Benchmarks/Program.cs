// The client of `infra/bench/run.py layers`, and the worker process of the tests. Arguments: MODE ADDRESSES KEYSPACE BUCKETS NUMBER
using System.Globalization;
using OrleansStore.Layers.Benchmarks;

// A client that learned the other addresses would reach distant datacenters without their delay.
Uri[] addresses = [.. args[1].Split(',').Select(url => new Uri(url))];
using var client = new HttpStore(new StoreClientOptions { Endpoints = addresses, LearnsEndpoints = addresses.Length > 1, Timeout = TimeSpan.FromMinutes(1) });
var (buckets, number) = (int.Parse(args[3], CultureInfo.InvariantCulture), int.Parse(args[4], CultureInfo.InvariantCulture));
if (buckets > 0)
{
    await client.CreateKeyspaceAsync(args[2], new() { BucketsInUse = buckets });
}

var store = client.InKeyspace(args[2]);
await (args[0] switch
{
    "trips" => new Loads(store).MeasureRoundTripsAsync(TimeSpan.FromMilliseconds(number)),
    "rates" => new Loads(store).MeasureRatesAsync(TimeSpan.FromSeconds(number)),
    "fill" => new Sizes(store, number).FillAsync(),
    "build" => new Sizes(store, number).BuildAsync(),
    "page" => new Sizes(store, number).MeasurePageAsync(),
    "claim" => new Sizes(store, number).MeasureClaimAsync(),
    "work" => Signups.WorkAsync(store, number, CancellationToken.None),
    _ => throw new ArgumentException($"There is no mode '{args[0]}'."),
});
