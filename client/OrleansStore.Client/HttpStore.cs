using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client.Deletions;
using OrleansStore.Client.Diagnostics;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Identity;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Http.Watches;
using OrleansStore.Client.Namespaces;

namespace OrleansStore.Client;

/// <summary>A client for the store's HTTP API. It owns the connections, so create one instance per store and reuse it.</summary>
/// <remarks>
/// <para>The HTTP API has limits: keys must have the default namespace id, the owner of a put can only be a lease, and a guard names one revision. A request
/// that the API cannot express throws <see cref="ArgumentException"/>.</para>
/// <para>Writes are deduplicated through the sessions of this object. Each bucket remembers caller-supplied ids (<see cref="WriteOptions.IdempotencyKey"/>) for
/// a limited time and up to a limited number, by default 100,000 in 10 minutes. Beyond that number, such writes are throttled.</para>
/// </remarks>
public sealed partial class HttpStore : IStore, IDisposable
{
    private readonly StoreClientOptions _options;
    private readonly CallEnvironment _environment;
    private readonly WriteTickets _tickets;
    private readonly LeaseKeeper _leaseKeeper;

    // Whether another object owns the connections.
    private readonly bool _isPart;

    /// <summary>Creates the client. Connections are opened on demand.</summary>
    /// <param name="options">The endpoints and call settings. Do not modify them afterwards.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <param name="logger">Logs when an endpoint fails and recovers; null for no logging.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public HttpStore(StoreClientOptions options, TimeProvider? time = null, ILogger<HttpStore>? logger = null)
        : this(
            options,
            CreateHandler(Check(options), options.MaxConnectionsPerEndpoint),
            new SplitMix64(RandomBits()),
            time ?? TimeProvider.System,
            logger ?? NullLogger<HttpStore>.Instance,
            () => CreateHandler(options, int.MaxValue))
    {
        if (options.LearnsEndpoints)
        {
            var endpoints = _environment.Endpoints;
            endpoints.Discovery = new EndpointDiscovery([.. options.Endpoints], time ?? TimeProvider.System, FindEndpointsAsync, endpoints.Learn);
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
        _options = Check(options);
        var random = new LockedRandom(randomSource);
        var invoker = new HttpMessageInvoker(handler);
        var endpoints = new EndpointSet(options, time, random, logger, (endpoint, end) => AskAsync(invoker, endpoint, end));
        _environment = new CallEnvironment(options, invoker, endpoints, new TimerPool(time), random, new ClientTelemetry(), time)
        {
            LazyWatches = new Lazy<HttpMessageInvoker>(() => createWatching is null ? invoker : new HttpMessageInvoker(createWatching())),
        };
        _tickets = new WriteTickets(time, random);
        _leaseKeeper = new LeaseKeeper(this);
    }

    /// <inheritdoc/>
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        CarriedOverHttp.Check(key);
        return RunAsync(new GetCall(key, options, _options.MaxAnswerBytes), options, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        CarriedOverHttp.Check(transaction);
        WriteOptions.CheckForCommit(options);
        return _tickets.CommitAsync(options?.IdempotencyKey, options?.Timeout ?? _options.Timeout, (ticket, timeout) =>
        {
            StoreCall<WriteOutcome> call = PutCall.TryCreate(transaction, ticket, _environment.Keyspace is null, _options.MaxAnswerBytes) ??
                (StoreCall<WriteOutcome>)new TransactionCall(transaction, ticket, _options.MaxAnswerBytes);
            call.Seen = options?.Seen;
            return new CallRun<WriteOutcome>(_environment, call, timeout, cancellationToken).RunAsync();
        });
    }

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
        new CallRun<StoreVersion>(Whole, new VersionCall(isFinal: false, _options.MaxAnswerBytes), options?.Timeout ?? _options.Timeout, cancellationToken)
            .RunAsync();

    /// <summary>
    /// Finalizes an upgrade by raising the feature level of the data. The previous release can then no longer open the data. The call is idempotent.
    /// </summary>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The upgrade may still be finalized.</param>
    /// <exception cref="StoreException">
    /// The call timed out; or a datacenter runs an older release or is unreachable, and nothing changed (<see cref="ErrorCode.NotUpgraded"/>).
    /// </exception>
    public ValueTask<StoreVersion> FinalizeUpgradeAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        new CallRun<StoreVersion>(Whole, new VersionCall(isFinal: true, _options.MaxAnswerBytes), options?.Timeout ?? _options.Timeout, cancellationToken)
            .RunAsync();

    /// <inheritdoc/>
    public IStore Namespace(string name) => new NamespacedStore(this, new StoreNamespace(name));

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new ScanOptions();
        string? cursor = null;
        do
        {
            var page = await RunAsync(new ScanCall(options, cursor, _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(options.HasCallback);
            if (page.Gap is { } gap)
            {
                options.OnHistoryGap?.Invoke(gap);
            }

            if (page.LostBuckets > 0)
            {
                options.OnLostBuckets?.Invoke(page.LostBuckets);
            }

            foreach (var item in page.Items)
            {
                yield return item;
            }

            cursor = page.Next;
        }
        while (cursor is not null);
    }

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        PrefixRun.RunAsync(prefix, options, request => RunAsync(new PrefixDeletionCall(request, _options.MaxAnswerBytes), options, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request.Range.Namespace == NamespaceId.Default
            ? new WatchRun(_environment, request).RunAsync(cancellationToken)
            : throw new ArgumentException(
                "Over HTTP only keys of the default namespace id can be named. Use IStore.Namespace for namespaces by name.", nameof(request));
    }

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (options?.Keyspace is { } keyspace)
        {
            return InKeyspace(keyspace).GetOutcomeAsync(key, requestId, options with { Keyspace = null }, cancellationToken);
        }

        CarriedOverHttp.Check(key);
        return requestId.Form is RequestIdForm.None
            ? throw new ArgumentException("A request without identity has no outcome to ask for.", nameof(requestId))
            : RunAsync(new OutcomeCall(key, requestId, options?.FirstSentTime, _options.MaxAnswerBytes), options, cancellationToken);
    }

    /// <summary>
    /// Closes the connections. Calls in progress stop retrying, and a write with an unanswered attempt returns <see cref="WriteOutcome.Unknown"/>. On a view
    /// returned by <see cref="InKeyspace"/>, this method does nothing.
    /// </summary>
    public void Dispose()
    {
        if (_isPart)
        {
            return;
        }

        _environment.Invoker.Dispose();
        if (_environment.LazyWatches.IsValueCreated)
        {
            _environment.Watches.Dispose();
        }

        _environment.Telemetry.Dispose();
    }

    private ValueTask<TResult> RunAsync<TResult>(StoreCall<TResult> call, CallOptions? options, CancellationToken cancellationToken)
    {
        call.Seen = options?.Seen;
        return new CallRun<TResult>(_environment, call, options?.Timeout ?? _options.Timeout, cancellationToken).RunAsync();
    }

    private static StoreClientOptions Check(StoreClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.FindErrors() is { Count: > 0 } errors ? throw new ArgumentException(string.Join(' ', errors), nameof(options)) : options;
    }

    /// <summary>Probes the liveness route of an endpoint, which responds without doing any work.</summary>
    private static async ValueTask<bool> AskAsync(HttpMessageInvoker invoker, Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var question = new HttpRequestMessage(HttpMethod.Get, endpoint.Address("/health/live"));
            using var answer = await invoker.SendAsync(question, cancellationToken).ConfigureAwait(false);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException)
        {
            // The endpoint is unreachable, or this object was disposed of. Regular requests detect either case themselves.
            return false;
        }
    }

    /// <summary>Waits for the endpoint discovery in progress.</summary>
    internal Task LearnAsync() => _environment.Endpoints.Discovery?.Searching ?? Task.CompletedTask;

    /// <summary>Requests the addresses of the other datacenters from one datacenter.</summary>
    /// <returns>Null if the address is unreachable, runs an older release, or is not a datacenter.</returns>
    private async ValueTask<KnownEndpoints?> FindEndpointsAsync(Uri address, CancellationToken cancellationToken)
    {
        const int maxBytes = 64 * 1024;
        try
        {
            using var question = new HttpRequestMessage(HttpMethod.Get, new Uri(address, "/v1/endpoints"));
            using var answer = await _environment.Invoker.SendAsync(question, cancellationToken).ConfigureAwait(false);
            if (!answer.IsSuccessStatusCode)
            {
                return null;
            }

            using var body = await AnswerBody.ReadPooledAsync(answer.Content, maxBytes, cancellationToken).ConfigureAwait(false);
            return KnownEndpoints.TryRead(body.Span.ToArray());
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException or ObjectDisposedException or AnswerTooLongException)
        {
            return null;
        }
    }

    private static HttpMessageHandler CreateHandler(StoreClientOptions options, int maxConnections)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ConnectTimeout = options.ConnectTimeout,
            MaxConnectionsPerServer = maxConnections,
            PooledConnectionLifetime = options.ConnectionLifetime,

            // The trace context belongs to the call, not to each attempt, and is set with the other headers.
            ActivityHeadersPropagator = null,
        };
        options.ConfigureHandler?.Invoke(handler);
        return options.Headers.Count == 0 ? handler : new HeaderHandler(new Dictionary<string, string>(options.Headers), handler);
    }

    private static ulong RandomBits() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
