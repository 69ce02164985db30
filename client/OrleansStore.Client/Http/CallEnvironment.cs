using OrleansStore.Client.Credentials;
using OrleansStore.Client.Diagnostics;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http;

/// <summary>The state that all calls of one client share.</summary>
/// <param name="Options">The settings.</param>
/// <param name="Invoker">The connections for requests.</param>
/// <param name="Watches">The connections for watches, which hold them for a long time and must not take those of requests.</param>
/// <param name="Endpoints">The endpoints and their health.</param>
/// <param name="Retries">The retry loop.</param>
internal sealed record CallEnvironment(
    StoreClientOptions Options, HttpMessageInvoker Invoker, Lazy<HttpMessageInvoker> Watches, EndpointSet Endpoints, RetryLoop Retries)
{
    public ClientSettings Settings { get; init; } = ClientSettings.Default;

    public TimerPool Timers { get; } = new(Retries.Time);

    public ClientTelemetry Telemetry { get; } = new();

    /// <summary>The token of the client; null if it has none, or the application supplies the handler.</summary>
    public TokenSource? Tokens { get; init; }

    /// <summary>Whether requests ask the server for the multiplexed transport and for leaders.</summary>
    public bool AsksForHints { get; init; }

    /// <summary>The leaders of buckets; null if requests do not go to them directly.</summary>
    public LeaderRoutes? Leaders { get; init; }

    /// <summary>The keyspace of the requests; null for the default keyspace and for store-wide requests.</summary>
    public string? Keyspace { get; init; }

    /// <summary>Runs a call with the timeout and the position of its options.</summary>
    public ValueTask<T> RunAsync<T>(StoreCall<T> call, CallOptions? options, CancellationToken cancellationToken) =>
        new HttpAttempts<T>(this, call, options?.Seen).RunAsync(options?.Timeout, timeToLive: null, cancellationToken);

    /// <summary>Runs a call with a timeout, which is null for the default.</summary>
    public ValueTask<T> RunAsync<T>(StoreCall<T> call, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new HttpAttempts<T>(this, call, seen: null).RunAsync(timeout, timeToLive: null, cancellationToken);

    /// <summary>Runs a keep-alive, whose timeout is the time to live of its lock or lease.</summary>
    public ValueTask<T> KeepAliveAsync<T>(StoreCall<T> call, TimeSpan? timeout, CancellationToken cancellationToken) =>
        new HttpAttempts<T>(this, call, seen: null).RunAsync(timeout, timeToLive: timeout, cancellationToken);
}
