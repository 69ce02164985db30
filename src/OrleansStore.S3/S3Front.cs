using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Http.Fronts;
using OrleansStore.Placement;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Authentication;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Cors;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Policies;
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
    private readonly StoreEncryption _encryption;
    private readonly RecentSettings _recentSettings;

    public S3Front(IStoreService store, S3Options options, TimeProvider time, ILogger logger)
        : base("S3")
    {
        string[] hosts = [.. options.Limits.AllowedHosts, .. options.Domains, .. options.Domains.Select(static name => $"*.{name}")];
        (_facade, _options) = (new FacadeContext(store, options.Limits with { AllowedHosts = hosts }, time, logger), options);
        (_domains, _addressing) = (new S3Domains(options.Domains), new AddressingGuard(time));
        _encryption = new StoreEncryption(store, options.IsEncrypted, time);
        _recentSettings = new RecentSettings(time);
        _metrics = new S3Metrics(store.Datacenter, CountInFlight);
        _authenticator = new S3Authenticator(store, options.RootKey, _facade.Failures, _metrics.Meter);
    }

    public Meter Meter => _metrics.Meter;

    public Task HandleAsync(HttpContext http)
    {
        var request = new S3Request(http, _facade) { Timeout = _options.Timeout };
        WriteCommonHeaders(http);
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
        exchange.Action = S3Operations.Find(http.Request, target);
    }

    protected override string NameOf(S3Request exchange) => exchange.Action.Name;

    protected override async ValueTask<bool> EnterAsync(S3Request exchange)
    {
        if (exchange.Action == S3Operations.Preflight)
        {
            // Its URL and signature are those of the request that will follow.
            exchange.Admit();
            await exchange.Action.Handler(CreateExchange(exchange, _facade.Store));
            return false;
        }

        // This comes first, so that a page can read why its signature is refused.
        if (exchange.Headers.Origin.Count == 1)
        {
            exchange.Admit();
            await CorsHandler.TryAllowAsync(CreateExchange(exchange, _facade.Store));
            exchange.Leave();
        }

        await ReadSignatureAsync(exchange);
        if (exchange.Signature is null && await TryEnterAsPublicAsync(exchange))
        {
            // All other requests to an open store need a signature, which no web page can make.
            _facade.Pages.RequireKnownHost(exchange.Http.Request);
            return true;
        }

        var (operation, aborted) = (exchange.Action.AuditName, exchange.Http.RequestAborted);
        exchange.Caller = await _authenticator.AuthenticateAsync(exchange.Http, exchange.Signature, operation);
        var keyspace = exchange.Caller.Credential?.Keyspace;
        await _facade.Store.RequireEntryAsync(operation, keyspace, exchange.Context, aborted);
        if (exchange.Signature is null || !await TryEnterAsPublicAsync(exchange))
        {
            exchange.Entered = CreateExchange(exchange, keyspace is null ? _facade.Store : await _facade.Store.OpenKeyspaceAsync(keyspace, aborted));
        }

        return true;
    }

    protected override async Task RunAsync(S3Request exchange)
    {
        await using var entered = exchange.Entered!;
        UnsupportedFeatures.Refuse(exchange.Action, entered);
        exchange.Admit();

        // The guard reveals which buckets exist, so it is not for unknown callers.
        if (exchange.Caller is { } caller)
        {
            await _addressing.CheckAsync(entered, caller.Credential?.Keyspace);
        }

        if ((entered.Name.Key.Length > 0 || entered.Form is not null) && _encryption.IsOn)
        {
            exchange.Response.Headers[StoreEncryption.Header] = StoreEncryption.Algorithm;
        }

        await PublicAccessBlock.CheckAclAsync(entered, (string?)entered.Form?.Fields["acl"]);
        await PublicAccessBlock.CheckAclAsync(entered, CannedAcl.Of(entered.Headers));
        if (ObjectLockHeaders.Read(entered.Headers) is { } protection)
        {
            await ObjectLockHandler.CheckAsync(entered, protection);
        }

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
        else if (exchange.Entered is { HasWritten: true })
        {
            failure = S3Error.InternalError.With($"A part of the request has taken effect. Repeat it. A later step failed: {failure.Message}");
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
            WriteCommonHeaders(http);
            VersionHeaders.Write(http.Response, failure.DeleteMarker?.Version.Id, isMarker: failure.DeleteMarker is not null);
            http.Response.GetTypedHeaders().LastModified = failure.Error == S3Error.MethodNotAllowed ? failure.DeleteMarker?.Modified : null;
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

    private async ValueTask ReadSignatureAsync(S3Request exchange)
    {
        var (request, target) = (exchange.Http.Request, exchange.Resource!);
        exchange.Signature = RequestSignature.Read(request, target, _facade.Time.GetUtcNow());
        if (exchange.Action != S3Operations.PostObject)
        {
            // A presigned URL has now become headers, which may select a copy.
            exchange.Action = S3Operations.Find(request, target);
        }
        else if (exchange.Signature is not null)
        {
            // The signature of a form is in its fields.
            exchange.Action = S3Operation.Unknown;
        }
        else
        {
            exchange.Form = await PostedForm.ReadAsync(request, _facade.Time);
            exchange.Signature = FormSignature.Read(exchange.Form.Fields);
        }
    }

    /// <summary>Lets a caller without rights on the bucket enter for a read that everyone may make.</summary>
    private async ValueTask<bool> TryEnterAsPublicAsync(S3Request exchange)
    {
        // With replaced headers, a link could present any public file as a web page. Old versions are never public.
        if (exchange.Action.PublicAction is not { } action || !IsPublishable(exchange)
            || exchange.Resource![VersionHeaders.Parameter] is not (null or "" or "null")
            || exchange.Caller?.Grants.Covers(Keyspace.DefaultName, KeyRights.Read, Encoding.UTF8.GetBytes(exchange.Resource!.Object.Directory)) == true
            || ObjectHeaders.OverrideParameters.Any(name => exchange.Resource![name] is not null))
        {
            return false;
        }

        exchange.Admit();
        var visitor = CreateExchange(exchange, _facade.Store);
        visitor.Publication = await PublicReads.FindAsync(visitor, action);
        exchange.Leave();
        exchange.Entered = visitor.IsPublic ? visitor : null;
        return visitor.IsPublic;
    }

    private S3Exchange CreateExchange(S3Request exchange, IStoreService store) => new(exchange, exchange.Resource!, store, exchange.Context, _facade.Time)
    {
        Chunks = exchange.Signature?.Chunks,
        Form = exchange.Form,
        Encryption = _encryption,
        RecentSettings = _recentSettings,
        Keyspace = exchange.Caller?.Credential?.Keyspace ?? Keyspace.DefaultName,
        IsInDefaultKeyspace = IsInDefaultKeyspace(exchange),
        IsPublishable = IsPublishable(exchange),
    };

    private bool IsPublishable(S3Request exchange) => IsInDefaultKeyspace(exchange) && _options.MayPublish(exchange.Resource!.Object.Bucket);

    private static bool IsInDefaultKeyspace(S3Request exchange) => exchange.Caller?.Credential?.Keyspace is null or Keyspace.DefaultName;

    // A response without CORS headers varies too: a cache must not give it to a page that needs them.
    private static void WriteCommonHeaders(HttpContext http) =>
        (http.Response.Headers[RequestIdHeader], http.Response.Headers.Vary) = (http.TraceIdentifier, "Origin");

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
