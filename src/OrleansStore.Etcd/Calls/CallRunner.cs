using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Tracing;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Etcd.Calls;

/// <summary>Authenticates and admits a call, runs its handler, meters it, and turns every failure into an <see cref="RpcException"/>.</summary>
/// <param name="front">The state that all calls share.</param>
/// <param name="logger">The logger for internal errors.</param>
internal sealed partial class CallRunner(FrontState front, ILogger logger)
{
    private const string BearerPrefix = "Bearer ";
    private const int MaxPublicBytes = 4096;

    private readonly RequestGate _requests = new(front.Options.Limits.MaxConcurrentRequests);

    /// <param name="name">The name of the method.</param>
    /// <param name="kind">How it is admitted.</param>
    /// <param name="http">The request.</param>
    /// <param name="deadline">The caller's deadline, or <see cref="DateTime.MaxValue"/>.</param>
    /// <param name="handler">Serves the call.</param>
    /// <param name="request">The argument of the handler.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<TResponse> RunAsync<TRequest, TResponse>(
        string name, CallKind kind, HttpContext http, DateTime deadline, Func<EtcdCall, TRequest, ValueTask<TResponse>> handler, TRequest request)
    {
        var (started, connection, code, hasSlot) = (front.Time.GetTimestamp(), http.Features.Get<ConnectionEntry>(), StatusCode.OK, false);
        var span = StoreActivities.IsOn ? HttpSpans.Start(http, $"etcd {name}", front.Store.Datacenter, isExplained: false, front.Time) : null;
        using var waiting = kind == CallKind.Long ? CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, front.Stopping) : null;
        var ended = waiting?.Token ?? http.RequestAborted;
        Caller? caller = null;
        connection?.Begin();
        front.Metrics.Begin();
        try
        {
            caller = await front.Authenticator.AuthenticateAsync(http, TokenOf(http.Request.Headers));
            var context = new RequestContext(TimeoutUntil(deadline), caller) { Address = http.Connection.RemoteIpAddress, Trace = span };
            var store = kind == CallKind.Public ? front.Store : await front.Keyspace.OpenAsync(name, context, ended);
            if (kind == CallKind.Short)
            {
                _requests.Enter();
                hasSlot = true;
            }
            else if (kind == CallKind.Public)
            {
                http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxPublicBytes;
            }

            return await handler(new EtcdCall(front, http, store, context, ended), request);
        }
        catch (Exception exception)
        {
            // The outermost handler: every exception gets the code that promises least about the outcome.
            var error = ErrorOf(exception, name, http, caller);
            code = error.StatusCode;
            throw error;
        }
        finally
        {
            if (hasSlot)
            {
                _requests.Exit();
            }

            connection?.End();
            span?.End(code.ToString(), isError: code is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Internal);
            front.Metrics.End(name, code, kind == CallKind.Long ? null : front.Time.GetElapsedTime(started));
        }
    }

    private static string? TokenOf(IHeaderDictionary headers)
    {
        var token = (string?)headers["token"] ?? headers.Authorization;
        return token?.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase) == true ? token[BearerPrefix.Length..] : token;
    }

    [LoggerMessage(EventId = 5601, Level = LogLevel.Error, Message = "The etcd method {Method} failed because of an internal error. Request {RequestId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string method, string requestId);

    /// <summary>Ends a little before the deadline, so that the caller can still learn that its write was not proposed.</summary>
    private TimeSpan TimeoutUntil(DateTime deadline) => deadline == DateTime.MaxValue
        ? front.Options.Timeout
        : TimeSpan.FromTicks(
            Math.Clamp((deadline - front.Time.GetUtcNow().UtcDateTime).Ticks / 10 * 9, TimeSpan.TicksPerMillisecond, front.Options.Timeout.Ticks));

    private RpcException ErrorOf(Exception exception, string name, HttpContext http, Caller? caller)
    {
        switch (exception)
        {
            case RpcException error:
                return error;
            case StoreException refusal:
                return EtcdErrors.Of(refusal, hasCredential: caller?.Kind != CallerKind.Anonymous);
            case BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }:
                return EtcdErrors.RequestTooLarge();
            case OperationCanceledException when front.Stopping.IsCancellationRequested && !http.RequestAborted.IsCancellationRequested:
                return EtcdErrors.Stopping();

            // A stream that the client has reset fails its reads before the request is marked as aborted.
            case OperationCanceledException or IOException:
            case InvalidOperationException when http.RequestAborted.IsCancellationRequested:
                return EtcdErrors.Of(StatusCode.Cancelled, "context canceled");
            default:
                LogFault(logger, exception, name, http.TraceIdentifier);
                return EtcdErrors.Of(StatusCode.Internal, $"The server failed. Search its log for the request {http.TraceIdentifier}.");
        }
    }
}
