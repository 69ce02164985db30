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

/// <summary>The store over its HTTP interface. Make one per store and keep it: it owns the connections.</summary>
/// <remarks>
/// Limits of the interface: keys are those of the default namespace id; a put has no owner or flags; a guard of a transaction names one revision. What it cannot carry is refused with
/// <see cref="ArgumentException"/>. Writes are told apart by sessions of this object, so make one and keep it. What the caller names itself (<see cref="WriteOptions.IdempotencyKey"/>) each bucket remembers for a time and up to a number
/// (100,000 in 10 minutes by default); beyond it, such writes are throttled.
/// </remarks>
public sealed partial class HttpStore : IStore, IDisposable
{
    private readonly StoreClientOptions _options;
    private readonly CallEnvironment _environment;
    private readonly WriteTickets _tickets;
    private readonly LeaseKeeper _leaseKeeper;

    // Whether another object owns the connections.
    private readonly bool _isPart;

    /// <summary>Creates the store; connections are made when they are needed.</summary>
    /// <param name="options">Where the store is and how it is called. Not to be changed afterwards.</param>
    /// <param name="time">The clock; null for that of the system.</param>
    /// <param name="logger">Is told when an endpoint fails and serves again; null for nobody.</param>
    /// <exception cref="ArgumentException">The options have mistakes; the message names all of them.</exception>
    public HttpStore(StoreClientOptions options, TimeProvider? time = null, ILogger<HttpStore>? logger = null)
        : this(options, CreateHandler(Check(options), options.MaxConnectionsPerEndpoint), new SplitMix64(RandomBits()), time ?? TimeProvider.System, logger ?? NullLogger<HttpStore>.Instance,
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
    /// <param name="others">Those of the others, the nearest first: without them the store is lost with the first one.</param>
    /// <exception cref="ArgumentException">What is given are no addresses; the message names all mistakes.</exception>
    public HttpStore(string endpoint, params string[] others)
        : this(StoreClientOptions.For([endpoint, .. others]))
    {
    }

    /// <summary>Creates the store over a transport of the caller's, which this object disposes of.</summary>
    /// <param name="options">Where the store is and how it is called.</param>
    /// <param name="handler">The transport.</param>
    /// <param name="randomSource">Spreads pauses.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Is told when an endpoint fails and serves again.</param>
    /// <param name="createWatching">Creates the transport of watches, each of which has a connection for itself; null for the same.</param>
    internal HttpStore(
        StoreClientOptions options, HttpMessageHandler handler, IRandomSource randomSource, TimeProvider time, ILogger<HttpStore> logger, Func<HttpMessageHandler>? createWatching = null)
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

    /// <summary>Tells which releases run the store, how far its data have followed them, and whether the release before can come back.</summary>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">There was no answer before the deadline; or <see cref="ErrorCode.NotFound"/>: the datacenter runs a release that does not tell.</exception>
    public ValueTask<StoreVersion> GetVersionAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        new CallRun<StoreVersion>(Whole, new VersionCall(isFinal: false, _options.MaxAnswerBytes), options?.Timeout ?? _options.Timeout, cancellationToken).RunAsync();

    /// <summary>Finishes an upgrade: the data follow the new release now, and the one before cannot open them any more. Repeating it is harmless.</summary>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting, not the upgrade.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>: a datacenter runs an older release or is away, and nothing changed; or there was no answer before the deadline.</exception>
    public ValueTask<StoreVersion> FinalizeUpgradeAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        new CallRun<StoreVersion>(Whole, new VersionCall(isFinal: true, _options.MaxAnswerBytes), options?.Timeout ?? _options.Timeout, cancellationToken).RunAsync();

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
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        PrefixRun.RunAsync(prefix, options, request => RunAsync(new PrefixDeletionCall(request, _options.MaxAnswerBytes), options, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request.Range.Namespace == NamespaceId.Default
            ? new WatchRun(_environment, request).RunAsync(cancellationToken)
            : throw new ArgumentException("Over HTTP only keys of the default namespace id can be named. Use IStore.Namespace for namespaces by name.", nameof(request));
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

    /// <summary>Closes the connections. Calls under way send no more copies: a write of which one was lost ends as <see cref="WriteOutcome.Unknown"/>. What <see cref="InKeyspace"/> gave has none of its own: there this does nothing.</summary>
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

    /// <summary>Asks an endpoint whether its process is alive, which it answers without looking at anything.</summary>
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
            // Away, or this object was disposed of: requests find out themselves.
            return false;
        }
    }

    /// <summary>Waits for the search for other datacenters that is under way.</summary>
    internal Task LearnAsync() => _environment.Endpoints.Discovery?.Searching ?? Task.CompletedTask;

    /// <summary>Asks a datacenter where the others are.</summary>
    /// <returns>Null where it cannot be reached, is an older release, or none at all.</returns>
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

            // The trace context is that of the call, not of each copy, and is set with the other headers.
            ActivityHeadersPropagator = null,
        };
        options.ConfigureHandler?.Invoke(handler);
        return options.Headers.Count == 0 ? handler : new HeaderHandler(new Dictionary<string, string>(options.Headers), handler);
    }

    private static ulong RandomBits() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
