using OrleansStore.Client.Diagnostics;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http;

/// <summary>The state that all calls of one client share.</summary>
internal sealed record CallEnvironment(
    StoreClientOptions Options, HttpMessageInvoker Invoker, EndpointSet Endpoints, TimerPool Timers, LockedRandom Random, ClientTelemetry Telemetry,
    TimeProvider Time)
{
    /// <summary>The transport of watches, made when the first one begins.</summary>
    public required Lazy<HttpMessageInvoker> LazyWatches { get; init; }

    /// <summary>The keyspace of the requests; null for the default keyspace and for store-wide requests.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The transport of watches: they hold their connections, and must not take those of requests.</summary>
    public HttpMessageInvoker Watches => LazyWatches.Value;
}
