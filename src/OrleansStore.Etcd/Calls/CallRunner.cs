using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Listening;
using OrleansStore.Service.Access;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Etcd.Calls;

/// <summary>Authenticates and admits a call, runs its handler, meters it, and turns every failure into an <see cref="RpcException"/>.</summary>
internal sealed class CallRunner : RequestSkeleton<EtcdRequest>
{
    private const string BearerPrefix = "Bearer ";

    private readonly FrontState _front;

    public CallRunner(FrontState front)
        : base(FrontState.ProtocolName)
    {
        _front = front;
        front.Metrics.ObserveInFlight(CountInFlight);
    }

    /// <param name="name">The name of the method.</param>
    /// <param name="kind">How it is admitted.</param>
    /// <param name="http">The request.</param>
    /// <param name="deadline">The caller's deadline, or <see cref="DateTime.MaxValue"/>.</param>
    /// <param name="handler">Serves the call.</param>
    public async Task CallAsync(string name, CallKind kind, HttpContext http, DateTime deadline, Func<EtcdCall, Task> handler)
    {
        using var waiting = kind == CallKind.Long ? CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, _front.Stopping) : null;
        var request = new EtcdRequest(http, _front.Facade)
        {
            Name = name,
            Kind = kind,
            Handler = handler,
            Ended = waiting?.Token ?? http.RequestAborted,
            Deadline = deadline,
            Timeout = TimeoutUntil(deadline),
        };
        await ServeAsync(request);
        if (request.Error is { } error)
        {
            throw error;
        }
    }

    protected override string NameOf(EtcdRequest exchange) => exchange.Name;

    protected override async ValueTask<bool> EnterAsync(EtcdRequest exchange)
    {
        if (_front.Facade.Pages.FindHostRefusal(exchange.Http.Request) is { } refusal)
        {
            throw EtcdErrors.Of(StatusCode.PermissionDenied, refusal);
        }

        // A login has its credential in its body. Clients also send their outdated token, or a certificate that only serves TLS.
        exchange.Caller = exchange.Name == "Authenticate"
            ? _front.Authenticator.Anonymous
            : await _front.Authenticator.AuthenticateAsync(exchange.Http, TokenOf(exchange.Headers));
        exchange.Store = exchange.Kind == CallKind.Public ? _front.Store : await _front.Keyspace.OpenAsync(exchange.Name, exchange.Context, exchange.Ended);
        return exchange.RequiresLeader && exchange.Kind != CallKind.Public
            && await FrontKeyspace.LacksLeaderAsync(exchange.Store, exchange.Context, exchange.Ended)
            ? throw EtcdErrors.NoLeader()
            : true;
    }

    protected override Task RunAsync(EtcdRequest exchange) => exchange.Handler(new EtcdCall(_front, exchange, exchange.Context, exchange.Ended));

    protected override Task FailAsync(EtcdRequest exchange, Exception exception)
    {
        var isRead = exchange.Name is "Range" or "Watch" or "Observe" or "Leader" or "LeaseTimeToLive" or "LeaseLeases" or "LeaseKeepAlive"
            or "MemberList" or "Status";
        exchange.Error = isRead && exchange.Caller is not null && NeedsBrake(exception)
            ? EtcdErrors.TooManyReads((exception as StoreException)?.Message)
            : ErrorOf(exchange, exception);
        return Task.CompletedTask;
    }

    protected override bool NeedsBrake(Exception exception) =>
        base.NeedsBrake(exception) || (exception is RpcException error && error.Status.Detail == EtcdErrors.TooManyRequests().Status.Detail);

    protected override void OnDisconnected(EtcdRequest exchange) => exchange.Error = EtcdErrors.Cancelled();

    protected override void Count(EtcdRequest exchange, int status) =>
        _front.Metrics.End(exchange.Name, exchange.Code, exchange.Kind == CallKind.Long ? null : exchange.Elapsed);

    protected override void EndTrace(EtcdRequest exchange) =>
        exchange.Trace?.End(exchange.Code.ToString(), isError: exchange.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Internal);

    private static string? TokenOf(IHeaderDictionary headers)
    {
        var token = (string?)headers["token"] ?? headers.Authorization;
        return token?.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase) == true ? token[BearerPrefix.Length..] : token;
    }

    /// <summary>Ends a little before the deadline, so that the caller can still learn that its write was not proposed.</summary>
    private TimeSpan TimeoutUntil(DateTime deadline) => deadline == DateTime.MaxValue
        ? _front.Options.Timeout
        : TimeSpan.FromTicks(
            Math.Clamp((deadline - _front.Time.GetUtcNow().UtcDateTime).Ticks / 10 * 9, TimeSpan.TicksPerMillisecond, _front.Options.Timeout.Ticks));

    private bool UsesValidCertificate(EtcdRequest exchange) => string.IsNullOrEmpty(TokenOf(exchange.Headers))
        && exchange.Http.Features.Get<PresentedCertificate>() is { } certificate && certificate.FindError(_front.Time.GetUtcNow()) is null;

    private RpcException ErrorOf(EtcdRequest exchange, Exception exception)
    {
        var http = exchange.Http;
        switch (exception)
        {
            case RpcException error:
                return error;

            // Clients retry after "invalid auth token", which cannot help a valid certificate that belongs to no user.
            case StoreException { Code: ErrorCode.Unauthenticated } when exchange.Caller?.Rejection is { } reason && UsesValidCertificate(exchange):
                return EtcdErrors.Of(StatusCode.PermissionDenied, $"etcdserver: permission denied: {reason} See `ostore access credential create --help`.");
            case StoreException refusal:
                return EtcdErrors.Of(refusal, hasCredential: exchange.Caller?.Kind != CallerKind.Anonymous, namesLimit: exchange.Kind == CallKind.Long);
            case OperationCanceledException when _front.Stopping.IsCancellationRequested && !http.RequestAborted.IsCancellationRequested:
                return EtcdErrors.Stopping();

            // A stream that the client has reset fails its reads before the request is marked as aborted.
            case OperationCanceledException or IOException:
            case InvalidOperationException when http.RequestAborted.IsCancellationRequested || exchange.IsPastDeadline:
                return EtcdErrors.Cancelled();
            default:
                ReportFault(exchange, exception);
                return EtcdErrors.Of(StatusCode.Internal, $"The server failed. Search its log for the request {http.TraceIdentifier}.");
        }
    }
}
