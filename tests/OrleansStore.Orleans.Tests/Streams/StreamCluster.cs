using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Streams;
using Orleans.TestingHost;
using OrleansStore.Client;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>A cluster whose stream providers have two queues and the smallest cache. All such clusters of a store share their streams.</summary>
internal sealed class StreamCluster : IAsyncDisposable
{
    public const string Batched = "batched";
    public const string Patient = "patient";
    public const string Skipping = "skipping";

    private StreamCluster(string service, Action<string, OrleansStoreStreamOptions> configure, string[] providers)
    {
        var builder = new InProcessTestClusterBuilder(initialSilosCount: 1);
        (builder.Options.ServiceId, builder.Options.ConfigureFileLogging) = (service, false);
        builder.ConfigureSilo((_, silo) => silo.Services
            .AddSingleton<Action<StreamId, long>>(Receive)
            .AddSingleton(SavedTokens)
            .Configure<SiloMessagingOptions>(messaging => messaging.WaitForMessageToBeQueuedForOutboundTime = TimeSpan.Zero)
            .Configure<StreamPullingAgentOptions>(Patient, agent => agent.MaxEventDeliveryTime = TimeSpan.FromHours(1))
            .Configure<StreamPullingAgentOptions>(Skipping, agent => agent.MaxEventDeliveryTime = TimeSpan.FromSeconds(1))
            .Configure<StreamPullingAgentOptions>(Batched, agent => agent.BatchContainerBatchSize = 4));
        foreach (var provider in providers)
        {
            builder.ConfigureClient(client => client.AddOrleansStoreStreams(provider, options => options.QueueCount = 2));
            builder.ConfigureSilo((_, silo) => silo.AddOrleansStoreStreams(provider, options =>
            {
                (options.SharedName, options.QueueCount, options.CacheBytes) = ("shared", 2, 64 << 10);
                configure(provider, options);
            }));
        }

        Host = builder.Build();
    }

    public InProcessTestCluster Host { get; }

    /// <summary>The events that the implicit subscribers of the namespace <c>numbers</c> have received.</summary>
    public ConcurrentQueue<(StreamId Stream, long Number)> Deliveries { get; } = new();

    /// <summary>The tokens with which the subscribers of the namespace <c>resuming</c> resume.</summary>
    public ConcurrentDictionary<StreamId, StreamSequenceToken?> SavedTokens { get; } = new();

    /// <summary>The implicit subscribers throw when they get this event.</summary>
    public long RefusedNumber { get; set; } = -1;

    public static async Task<StreamCluster> StartAsync(
        string service, Action<string, OrleansStoreStreamOptions> configure, params string[] providers)
    {
        var cluster = new StreamCluster(service, configure, providers);
        await cluster.Host.DeployAsync();
        return cluster;
    }

    public static StoreClientOptions ClientOf(Uri address, string token) => new() { Endpoints = [address], Token = token, Timeout = TimeSpan.FromSeconds(25) };

    public IAsyncStream<T> Stream<T>(string provider, string space = "tests", string? key = null) =>
        Host.Client.GetStreamProvider(provider).GetStream<T>(space, key ?? $"{Guid.NewGuid():N}");

    public List<long> DeliveredTo(IAsyncStream<long> stream) => [.. Deliveries.Where(each => each.Stream == stream.StreamId).Select(each => each.Number)];

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    private void Receive(StreamId stream, long number)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(number, RefusedNumber);
        Deliveries.Enqueue((stream, number));
    }
}
