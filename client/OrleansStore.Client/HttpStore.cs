using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Interceptors;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client;

/// <summary>A client for the store's HTTP API. It owns the connections, so create one instance per store and reuse it.</summary>
/// <remarks>
/// <para>The HTTP API has limits: keys must have the default namespace id, the owner of a put can only be a lease, and a guard names one revision. A request
/// that the API cannot express throws <see cref="ArgumentException"/>.</para>
/// <para>Writes are deduplicated through the sessions of this object. Each bucket remembers caller-supplied ids (<see cref="WriteOptions.IdempotencyKey"/>) for
/// a limited time and up to a limited number, by default 100,000 in 10 minutes. Beyond that number, such writes are throttled.</para>
/// </remarks>
public sealed partial class HttpStore : IStore, ILockSource, ILeaseSource, IForwardingStore, IDisposable
{
    private readonly CallEnvironment _environment;
    private readonly HttpTransport _transport;

    // Whether another object owns the connections.
    private readonly bool _isView;

    /// <summary>Creates the client. Connections are opened on demand.</summary>
    /// <param name="options">The endpoints and call settings. Do not modify them afterwards.</param>
    /// <param name="time">The clock; null for <see cref="StoreClientOptions.Clock"/>.</param>
    /// <param name="logger">Logs when an endpoint fails and recovers, and when a leadership begins and ends; null for no logging.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public HttpStore(StoreClientOptions options, TimeProvider? time = null, ILogger<HttpStore>? logger = null)
        : this(options, new HandlerFactory(Check(options), time ?? options.Clock), time ?? options.Clock, logger ?? NullLogger<HttpStore>.Instance)
    {
        if (options.LearnsEndpoints)
        {
            var endpoints = _environment.Endpoints;
            endpoints.Discovery = new EndpointDiscovery(
                [.. options.Endpoints], _environment.Retries.Time, new EndpointProbes(_environment.Invoker).ListAsync, endpoints.Learn)
            {
                SendsCredentials = options.Token is not null || options.TokenProvider is not null || options.Headers.Count > 0,
            };
        }
    }

    /// <summary>Creates the store with default options: <c>new HttpStore("http://127.0.0.1:5101")</c>.</summary>
    /// <param name="endpoint">The address of the nearest datacenter.</param>
    /// <param name="others">
    /// The addresses of the other datacenters, the nearest first. Without them, the client can fail over only after it has discovered the others through the
    /// first.
    /// </param>
    /// <exception cref="ArgumentException">An address is invalid. The message lists all errors.</exception>
    public HttpStore(string endpoint, params string[] others)
        : this(StoreClientOptions.For([endpoint, .. others]))
    {
    }

    /// <summary>Creates the client with the caller's transport, which this object disposes of.</summary>
    /// <param name="options">The endpoints and call settings.</param>
    /// <param name="handler">The transport.</param>
    /// <param name="randomSource">The source of backoff jitter.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Logs when an endpoint fails and recovers.</param>
    /// <param name="createWatching">Creates the transport for watches, each of which occupies a connection; null to use the same transport.</param>
    internal HttpStore(
        StoreClientOptions options, HttpMessageHandler handler, IRandomSource randomSource, TimeProvider time, ILogger<HttpStore> logger,
        Func<HttpMessageHandler>? createWatching = null)
    {
        var retries = new RetryLoop(Check(options), time, new LockedRandom(randomSource));
        var invoker = new HttpMessageInvoker(handler);
        var watches = new Lazy<HttpMessageInvoker>(() => createWatching is null ? invoker : new HttpMessageInvoker(createWatching()));
        var endpoints = new EndpointSet(options, time, retries.Random, logger, new EndpointProbes(invoker).IsAliveAsync);
        _environment = new CallEnvironment(options, invoker, watches, endpoints, retries) { Settings = new(options.JsonOptions, logger) };
        _transport = new HttpTransport(this, _environment);
    }

    private HttpStore(StoreClientOptions options, HandlerFactory handlers, TimeProvider time, ILogger<HttpStore> logger)
        : this(
            options, handlers.Create(options.MaxConnectionsPerEndpoint, options.IsMultiplexed), LockedRandom.Create(), time, logger,
            () => handlers.Create(int.MaxValue))
    {
        var leaders = options.PrefersLeaders && options.Selection is EndpointSelection.Ordered or EndpointSelection.Nearest
            ? new LeaderRoutes(new EndpointDistances(time, new EndpointProbes(_environment.Invoker).IdentifyAsync))
            : null;
        _environment = _environment with { AsksForHints = options.IsMultiplexed || leaders is not null, Leaders = leaders, Tokens = handlers.Tokens };
        _transport = new HttpTransport(this, _environment);
    }

    /// <summary>The administration of users, roles, credentials and the access mode.</summary>
    public StoreAccess Access => new(_environment);

    /// <summary>The backups of the store and their schedules.</summary>
    public StoreBackups Backups => new(_environment);

    /// <summary>The registry of services and their health.</summary>
    public StoreServices Services => new(_environment);

    /// <inheritdoc cref="LeaderRoutes.Hints"/>
    internal long LeaderHints => _environment.Leaders?.Hints ?? 0;

    /// <inheritdoc/>
    ITransport IForwardingStore.Transport => _transport;

    /// <inheritdoc/>
    TimeProvider ILockSource.LockClock => _environment.Retries.Time;

    /// <inheritdoc/>
    TimeProvider ILeaseSource.LeaseClock => _environment.Retries.Time;

    /// <inheritdoc/>
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.Get(key, options), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.Commit(transaction, options), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> PutAsync(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition = default,
        string? contentType = null,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        CommitAsync(condition.Guarding(WriteOptions.Put(key, value, contentType, options)), WriteOptions.ForCommit(options), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        CommitAsync(condition.Guarding(Operation.Delete(key)), options, cancellationToken);

    /// <summary>Returns the releases that run the store, the feature level of its data, and whether a rollback to the previous release is possible.</summary>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">
    /// The call timed out, or the datacenter runs a release that does not report its version (<see cref="ErrorCode.NotFound"/>).
    /// </exception>
    public ValueTask<StoreVersion> GetVersionAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.GetVersion(options?.Timeout), cancellationToken);

    /// <summary>
    /// Finalizes an upgrade by raising the feature level of the data. The previous release can then no longer open the data. The call is idempotent.
    /// </summary>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The upgrade may still be finalized.</param>
    /// <exception cref="StoreException">
    /// The call timed out; or a datacenter runs an older release or is unreachable, and nothing changed (<see cref="ErrorCode.NotUpgraded"/>).
    /// </exception>
    public ValueTask<StoreVersion> FinalizeUpgradeAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.FinalizeUpgrade(options?.Timeout), cancellationToken);

    /// <inheritdoc/>
    public IStore Namespace(string name) => new NamespaceInterceptor(this, new StoreNamespace(name));

    /// <inheritdoc/>
    public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.StreamAsync(new Request.Scan(options ?? new()), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.DeletePrefix(prefix, options ?? new()), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        _transport.StreamAsync(new Request.Watch(request), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.GetOutcome(key, requestId, options), cancellationToken);

    /// <summary>
    /// Closes the connections. Calls in progress stop retrying, and a write with an unanswered attempt throws <see cref="OutcomeUnknownException"/>. On a view
    /// returned by <see cref="InKeyspace"/>, this method does nothing.
    /// </summary>
    public void Dispose()
    {
        if (_isView)
        {
            return;
        }

        _environment.Invoker.Dispose();
        if (_environment.Watches.IsValueCreated)
        {
            _environment.Watches.Value.Dispose();
        }

        _environment.Telemetry.Dispose();
    }

    /// <summary>Waits for the endpoint discovery in progress.</summary>
    internal Task LearnAsync() => _environment.Endpoints.Discovery?.Searching ?? Task.CompletedTask;

    private static StoreClientOptions Check(StoreClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.FindErrors() is { Count: > 0 } errors ? throw new ArgumentException(string.Join(' ', errors), nameof(options)) : options;
    }
}
