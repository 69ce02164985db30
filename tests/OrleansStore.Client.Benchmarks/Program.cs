// The load of the benchmark scenario `client`: callers that put random keys through a .NET client, one put after another. Any failed put ends the program.
// It prints the puts per second, the median latency in microseconds, and its own processor time per put in microseconds.
using System.Diagnostics;
using System.Globalization;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using OrleansStore;
using OrleansStore.Client;
using OrleansStore.Client.Benchmarks;

const int Keys = 100_000;

if (args is ["failover", var endpoints])
{
    Console.WriteLine(await FailoverClient.RunAsync(endpoints.Split(',')));
    return 0;
}

if (args is not [("default" or "plain" or "etcd") and var side, var addresses, var callersText, var warmUpText, var secondsText])
{
    await Console.Error.WriteLineAsync("Arguments: default|plain|etcd ADDRESS,... CALLERS WARM-UP-SECONDS SECONDS");
    return 2;
}

var value = new byte[256];
Random.Shared.NextBytes(value);
var options = StoreClientOptions.For(addresses.Split(','));
options.Multiplexes = options.PrefersLeaders = side == "default";

// The first puts reach servers that have just started.
options.Timeout = TimeSpan.FromSeconds(30);
using var store = new HttpStore(options);
using var etcd = side == "etcd" ? new EtcdClient(addresses, configureChannelOptions: channel => channel.Credentials = ChannelCredentials.Insecure) : null;

await RunAsync(Number(warmUpText));
var (processor, watch) = (Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
var latencies = await RunAsync(Number(secondsText));
var (elapsed, used) = (watch.Elapsed, Environment.CpuUsage.TotalTime - processor);
var median = latencies.Order().ElementAt(latencies.Count / 2);
Console.WriteLine(string.Create(
    CultureInfo.InvariantCulture, $"{latencies.Count / elapsed.TotalSeconds:F0} {median.TotalMicroseconds:F0} {used.TotalMicroseconds / latencies.Count:F1}"));
return 0;

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

async Task<List<TimeSpan>> RunAsync(int seconds)
{
    var running = Stopwatch.StartNew();
    var all = await Task.WhenAll(Enumerable.Range(0, Number(callersText)).Select(async _ =>
    {
        List<TimeSpan> own = [];
        while (running.Elapsed is var started && started.TotalSeconds < seconds)
        {
            await PutAsync($"key-{Random.Shared.Next(Keys):D8}");
            own.Add(running.Elapsed - started);
        }

        return own;
    }));
    return [.. all.SelectMany(static own => own)];
}

async ValueTask PutAsync(string key)
{
    if (etcd is null)
    {
        await store.PutAsync(StoreKey.FromText(key), value).ThrowIfNotApplied();
    }
    else
    {
        await etcd.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) });
    }
}
