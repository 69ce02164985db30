using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Streams;
using OrleansStore.Client;

namespace OrleansStore.Orleans.TestSilo;

/// <summary>The application of the benchmark scenario <c>streams</c>. Each event is the timestamp of its send.</summary>
internal sealed class StreamBenchmark
{
    private readonly ConcurrentQueue<double> _milliseconds = new();

    public async Task RunAsync(HostApplicationBuilder builder, Uri store)
    {
        var port = builder.Configuration.GetValue<int>("Orleans:Endpoints:SiloPort");
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(port, gatewayPort: 0, serviceId: $"{port}")
            .AddMemoryGrainStorage("memory")
            .AddMemoryStreams("memory")

            // The benchmark delays only the links between datacenters, so the client must not take a shortcut to the leader.
            .AddOrleansStoreStreams("store", options => options.Client = new StoreClientOptions { Endpoints = [store], LearnsEndpoints = false }));
        builder.Services
            .Configure<StreamPullingAgentOptions>("memory", agent => agent.GetQueueMsgsTimerPeriod = TimeSpan.FromMilliseconds(10))
            .AddSingleton<Action<StreamId, long>>((_, sent) => _milliseconds.Enqueue(Stopwatch.GetElapsedTime(sent).TotalMilliseconds));
        using var host = builder.Build();
        await host.StartAsync();
        await ServeAsync(host.Services.GetRequiredService<IClusterClient>());
    }

    /// <summary>Answers each input line <c>PROVIDER STREAMS SECONDS PAUSE_MS</c> with the events per second, and the p50 and p99 in ms.</summary>
    private async Task ServeAsync(IClusterClient client)
    {
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [var provider, var streams, var seconds, var pause])
        {
            var (watch, length, pauseMilliseconds, sent) = (Stopwatch.StartNew(), TimeSpan.FromSeconds(int.Parse(seconds)), int.Parse(pause), 0);
            _milliseconds.Clear();
            await Task.WhenAll(Enumerable.Range(0, int.Parse(streams)).Select(async key =>
            {
                var stream = client.GetStreamProvider(provider).GetStream<long>("numbers", $"{provider}{key}");
                while (watch.Elapsed < length)
                {
                    // A memory queue refuses more than 16,384 events.
                    while (sent - _milliseconds.Count > 10_000 && watch.Elapsed < length)
                    {
                        await Task.Delay(10);
                    }

                    await stream.OnNextAsync(Stopwatch.GetTimestamp());
                    Interlocked.Increment(ref sent);
                    await Task.Delay(pauseMilliseconds);
                }
            }));
            using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            while (_milliseconds.Count < sent)
            {
                await Task.Delay(5, deadline.Token);
            }

            var (rate, sorted) = (sent / watch.Elapsed.TotalSeconds, _milliseconds.Order().ToArray());
            Console.WriteLine($"{rate:F0} {sorted[sorted.Length / 2]:F1} {sorted[(int)(sorted.Length * 0.99)]:F1}");
        }
    }
}
