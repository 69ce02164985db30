using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Fronts;
using OrleansStore.S3.Authentication;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;
using OrleansStore.Service;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3;

/// <summary>The S3 API of one datacenter. It authenticates and admits a request, runs its operation, and maps every failure to a response.</summary>
internal sealed class S3Front : RequestSkeleton<S3Request>, IDisposable
{
    private const string RequestIdHeader = "x-amz-request-id";

    private readonly FacadeContext _facade;
    private readonly S3Options _options;
    private readonly S3Metrics _metrics;
    private readonly S3Authenticator _authenticator;
    private readonly S3Domains _domains;
    private readonly AddressingGuard _addressing;

    public S3Front(IStoreService store, S3Options options, TimeProvider time, ILogger logger)
        : base("S3")
    {
        (_facade, _options) = (new FacadeContext(store, options.Limits, time, logger), options);
        (_domains, _addressing) = (new S3Domains(options.Domains), new AddressingGuard(time));
        _metrics = new S3Metrics(store.Datacenter, CountInFlight);
        _authenticator = new S3Authenticator(store, options.RootKey, _facade.Failures, _metrics.Meter);
    }

    public Task HandleAsync(HttpContext http)
    {
        var request = new S3Request(http, _facade) { Timeout = _options.Timeout };
        http.Response.Headers[RequestIdHeader] = http.TraceIdentifier;
        if (http.Request.Headers.Expect.Count > 0)
        {
            http.Response.OnStarting(() => CloseUnlessContinued(http, request.Entered));
        }

        return ServeAsync(request);
    }

    public void Dispose() => _metrics.Dispose();

    protected override void FindRoute(S3Request exchange)
    {
        var http = exchange.Http;
        var hostBucket = _domains.BucketOf(S3Domains.HostOf(http));
        var target = exchange.Resource = S3Target.Parse(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget, hostBucket);
        exchange.Signature = RequestSignature.Read(http.Request, target, _facade.Time.GetUtcNow());
        exchange.Action = S3Operations.Find(http.Request, target);
    }

    protected override string NameOf(S3Request exchange) => exchange.Action.Name;

    protected override async ValueTask<bool> EnterAsync(S3Request exchange)
    {
        var (operation, aborted) = (exchange.Action.AuditName, exchange.Http.RequestAborted);
        exchange.Caller = await _authenticator.AuthenticateAsync(exchange.Http, exchange.Signature, operation);
        var keyspace = exchange.Caller.Credential?.Keyspace;
        await _facade.Store.RequireEntryAsync(operation, keyspace, exchange.Context, aborted);
        var store = keyspace is null ? _facade.Store : await _facade.Store.OpenKeyspaceAsync(keyspace, aborted);
        exchange.Entered = new S3Exchange(exchange, exchange.Resource!, store, exchange.Context, _facade.Time) { Chunks = exchange.Signature?.Chunks };
        return true;
    }

    protected override async Task RunAsync(S3Request exchange)
    {
        await using var entered = exchange.Entered!;
        UnsupportedFeatures.Refuse(exchange.Action, entered);
        exchange.Admit();
        await _addressing.CheckAsync(entered, exchange.Caller!.Credential?.Keyspace);
        await exchange.Action.Handler(entered);
    }

    protected override async Task FailAsync(S3Request exchange, Exception exception)
    {
        if (exception is ConnectionAbortedException)
        {
            OnDisconnected(exchange);
            return;
        }

        var (http, failure) = (exchange.Http, exception as S3Exception ?? (exception is StoreException refusal ? S3Exception.Of(refusal) : null));
        if (failure is null)
        {
            ReportFault(exchange, exception);
            failure = S3Error.InternalError.With("The server failed. Search its log for this RequestId.");
        }

        exchange.FailureStatus = failure.Error.Status;

        // Part of an object has been sent. Only a broken connection tells the client that the rest is missing.
        if (http.Response is { HasStarted: true, ContentLength: not null })
        {
            http.Abort();
            return;
        }

        if (!http.Response.HasStarted)
        {
            http.Response.Clear();
            http.Response.Headers[RequestIdHeader] = http.TraceIdentifier;
        }

        await XmlAnswer.SendAsync(exchange, failure.Error.Status, S3Xml.Error(failure, exchange.Resource?.RawPath, http.TraceIdentifier));
    }

    protected override void OnDisconnected(S3Request exchange)
    {
        exchange.FailureStatus ??= AbandonedStatus;
        exchange.Http.Abort();
    }

    protected override void Count(S3Request exchange, int status) =>
        _metrics.End(exchange.Action.Name, exchange.FailureStatus ?? status, exchange.Elapsed, exchange.Entered);

    // Kestrel sends no "100 Continue" for an empty or unread body. After that, boto3 misreads the next response on the connection and hangs.
    private static Task CloseUnlessContinued(HttpContext http, S3Exchange? exchange)
    {
        if (exchange is not { HasAskedForBody: true })
        {
            http.Response.Headers.Connection = "close";
        }

        return Task.CompletedTask;
    }
}
