using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Tracing;
using OrleansStore.S3.Authentication;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Tracing;

namespace OrleansStore.S3;

/// <summary>The S3 API of one datacenter. It authenticates and admits a request, runs its operation, and maps every failure to a response.</summary>
internal sealed partial class S3Front : IDisposable
{
    // Recorded when the client has disconnected. This status is never sent.
    private const int AbandonedStatus = 499;
    private const string RequestIdHeader = "x-amz-request-id";

    private readonly IStoreService _store;
    private readonly S3Options _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly S3Metrics _metrics;
    private readonly S3Authenticator _authenticator;
    private readonly RequestGate _requests;

    public S3Front(IStoreService store, S3Options options, TimeProvider time, ILogger logger)
    {
        (_store, _options, _time, _logger) = (store, options, time, logger);
        _metrics = new S3Metrics(store.Datacenter);
        _authenticator = new S3Authenticator(store, options.RootKey, options.Limits.MaxAuthenticationFailures, _metrics.Meter, time);
        _requests = new RequestGate(options.Limits.MaxConcurrentRequests);
    }

    public async Task HandleAsync(HttpContext http)
    {
        var (started, connection, operation) = (_time.GetTimestamp(), http.Features.Get<ConnectionEntry>(), S3Operation.Unknown);
        S3Target? target = null;
        S3Exchange? exchange = null;
        TraceSpan? span = null;
        int? status = null;
        connection?.Begin();
        _metrics.Begin();
        http.Response.Headers[RequestIdHeader] = http.TraceIdentifier;
        if (http.Request.Headers.Expect.Count > 0)
        {
            http.Response.OnStarting(() => CloseUnlessContinued(http, exchange));
        }

        try
        {
            target = S3Target.Parse(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
            var signature = RequestSignature.Read(http.Request, target, _time.GetUtcNow());
            operation = S3Operations.Find(http.Request, target);
            span = StoreActivities.IsOn ? HttpSpans.Start(http, $"S3 {operation.Name}", _store.Datacenter, isExplained: false, _time) : null;
            exchange = await EnterAsync(http, target, signature, operation.AuditName, span);
            await RunAsync(operation, exchange);
        }
        catch (Exception exception)
        {
            // The outermost handler: every exception gets the response that promises least about the outcome.
            status = await FailAsync(http, target, operation, exception);
        }
        finally
        {
            connection?.End();
            HttpSpans.End(span, http);
            _metrics.End(operation.Name, status ?? http.Response.StatusCode, _time.GetElapsedTime(started), exchange);
        }
    }

    public void Dispose()
    {
        _authenticator.Dispose();
        _metrics.Dispose();
    }

    // Kestrel sends no "100 Continue" for an empty or unread body. After that, boto3 misreads the next response on the connection and hangs.
    private static Task CloseUnlessContinued(HttpContext http, S3Exchange? exchange)
    {
        if (exchange is not { HasAskedForBody: true })
        {
            http.Response.Headers.Connection = "close";
        }

        return Task.CompletedTask;
    }

    private async ValueTask<S3Exchange> EnterAsync(HttpContext http, S3Target target, RequestSignature? signature, string operation, TraceSpan? span)
    {
        var caller = await _authenticator.AuthenticateAsync(http, signature, operation);
        var context = new RequestContext(_options.Timeout, caller) { Address = http.Connection.RemoteIpAddress, Trace = span };
        var keyspace = caller.Credential?.Keyspace;
        await _store.RequireEntryAsync(operation, keyspace, context, http.RequestAborted);
        var store = keyspace is null ? _store : await _store.OpenKeyspaceAsync(keyspace, http.RequestAborted);
        return new S3Exchange(http, target, store, context, _time) { Chunks = signature?.Chunks };
    }

    private async Task RunAsync(S3Operation operation, S3Exchange exchange)
    {
        UnsupportedFeatures.Refuse(operation, exchange);
        _requests.Enter();
        try
        {
            await operation.Handler(exchange);
        }
        finally
        {
            _requests.Exit();
            await exchange.DisposeAsync();
        }
    }

    /// <returns>The status of the failure, for the metrics.</returns>
    private async Task<int> FailAsync(HttpContext http, S3Target? target, S3Operation operation, Exception exception)
    {
        if (exception is ConnectionAbortedException || (exception is OperationCanceledException or IOException && http.RequestAborted.IsCancellationRequested))
        {
            http.Abort();
            return AbandonedStatus;
        }

        var failure = exception as S3Exception ?? (exception is StoreException refusal ? S3Exception.Of(refusal) : null);
        if (failure is null)
        {
            LogFault(_logger, exception, operation.Name, http.TraceIdentifier);
            failure = S3Error.InternalError.With("The server failed. Search its log for this RequestId.");
        }

        // Part of an object has been sent. Only a broken connection tells the client that the rest is missing.
        if (http.Response is { HasStarted: true, ContentLength: not null })
        {
            http.Abort();
            return failure.Error.Status;
        }

        if (!http.Response.HasStarted)
        {
            http.Response.Clear();
            http.Response.Headers[RequestIdHeader] = http.TraceIdentifier;
        }

        await XmlAnswer.SendAsync(http, failure.Error.Status, S3Xml.Error(failure, target?.RawPath, http.TraceIdentifier));
        return failure.Error.Status;
    }

    [LoggerMessage(EventId = 5501, Level = LogLevel.Error, Message = "The S3 operation {Operation} failed because of an internal error. Request {RequestId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string operation, string requestId);
}
