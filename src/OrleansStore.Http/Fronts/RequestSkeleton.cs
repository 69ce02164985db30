using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Tracing;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http.Fronts;

/// <summary>The course of a request through any front. A front supplies its credential, its routes and its error format.</summary>
/// <remarks>However a request ends, the skeleton releases its admission slot and its memory, ends its span and has it counted.</remarks>
/// <typeparam name="TExchange">The state of one request.</typeparam>
/// <param name="protocol">The name of the front in spans and in the log.</param>
internal abstract partial class RequestSkeleton<TExchange>(string protocol)
    where TExchange : Exchange
{
    /// <summary>The status that is recorded if the client has disconnected. It is never sent.</summary>
    protected const int AbandonedStatus = 499;

    private const string TooManyOpen = "This server has no memory for further connections, requests or streams. Nothing was changed. Use another server.";
    private const string LargeHeaders = "This server has no memory for further requests with large headers. Nothing was changed. Use another server.";

    private long _inFlight;

    public long CountInFlight() => Volatile.Read(ref _inFlight);

    protected async Task ServeAsync(TExchange exchange)
    {
        var connection = exchange.Http.Features.Get<ConnectionEntry>();
        var (meter, headerBytes) = (exchange.Http.Features.Get<HeaderMeter>(), 0L);
        var open = Interlocked.Increment(ref _inFlight);
        connection?.Begin();
        try
        {
            try
            {
                var headersFit = meter?.TryBeginRequest(exchange.Http, ref headerBytes) ?? true;
                if (!headersFit && !HttpProtocol.IsHttp2(exchange.Http.Request.Protocol))
                {
                    // An idle connection would keep the headers.
                    connection?.CloseWhenIdle();
                }

                FindRoute(exchange);
                BeginTrace(exchange);
                var isTooMany = open > exchange.Facade.Options.MaxOpenRequests && connection is not { IsInReserve: true };
                if (!headersFit || isTooMany || connection?.TryAdmitBody(exchange.Http.Request) == false)
                {
                    // The brake would keep this request open too.
                    exchange.Facade.Requests.CountRefused();
                    await FailAsync(exchange, new StoreException(ErrorCode.Unavailable, headersFit ? TooManyOpen : LargeHeaders, isTransient: true));
                }
                else if (await EnterAsync(exchange))
                {
                    await RunAsync(exchange);
                }
            }
            catch (Exception exception) when (!IsDisconnect(exchange, exception))
            {
                // The outermost handler: every exception gets the response that promises least about the outcome.
                exchange.Release();
                await (NeedsBrake(exception) ? FloodBrake.ApplyAsync(exchange) : Task.CompletedTask);
                await FailAsync(exchange, exception);
            }

            await UnreadBody.FinishAsync(exchange);
        }
        catch (Exception exception) when (IsDisconnect(exchange, exception))
        {
            // No response can reach the client. A write in progress continues.
            OnDisconnected(exchange);
        }
        finally
        {
            if (exchange.Body.IsBroken)
            {
                // The server would try to skip the rest of the body, and log an error.
                exchange.Http.Abort();
            }

            exchange.Release();
            meter?.EndRequest(exchange.Http, headerBytes);
            connection?.End();
            Count(exchange, exchange is { IsAbandoned: true, Response.HasStarted: false } ? AbandonedStatus : exchange.Response.StatusCode);
            EndTrace(exchange);
            Interlocked.Decrement(ref _inFlight);
        }
    }

    /// <summary>Selects the operation, unless the exchange was created with it.</summary>
    protected virtual void FindRoute(TExchange exchange)
    {
    }

    /// <summary>Returns the name of the operation. It contains nothing that the client has chosen.</summary>
    protected abstract string NameOf(TExchange exchange);

    /// <summary>Authenticates the caller, and refuses one that may not enter, before the body is read.</summary>
    /// <returns>False if the request has been answered already.</returns>
    protected abstract ValueTask<bool> EnterAsync(TExchange exchange);

    /// <summary>Runs the operation and sends its response.</summary>
    protected abstract Task RunAsync(TExchange exchange);

    /// <summary>Reports a failure in the format of the protocol. The response may have started.</summary>
    protected abstract Task FailAsync(TExchange exchange, Exception exception);

    /// <summary>Whether a failure is a refusal for overload, to which <see cref="FailAsync"/> does not apply the <see cref="FloodBrake"/> itself.</summary>
    protected virtual bool NeedsBrake(Exception exception) => exception is StoreException { Code: ErrorCode.Throttled };

    /// <summary>Records a finished request in the metrics of the front.</summary>
    protected abstract void Count(TExchange exchange, int status);

    protected virtual void OnDisconnected(TExchange exchange)
    {
    }

    protected virtual void BeginTrace(TExchange exchange) => exchange.Trace = StoreActivities.IsOn
        ? HttpSpans.Start(exchange.Http, $"{protocol} {NameOf(exchange)}", exchange.Store.Datacenter, isExplained: false, exchange.Facade.Time)
        : null;

    protected virtual void EndTrace(TExchange exchange) => HttpSpans.End(exchange.Trace, exchange.Http);

    /// <summary>Logs an exception that the protocol has no error for.</summary>
    protected void ReportFault(TExchange exchange, Exception exception) =>
        LogFault(exchange.Facade.Log, exception, protocol, NameOf(exchange), exchange.Http.TraceIdentifier);

    private static bool IsDisconnect(TExchange exchange, Exception exception) => exception is OperationCanceledException or IOException && exchange.IsAbandoned;

    [LoggerMessage(EventId = 5001, Level = LogLevel.Error, Message = "The {Protocol} request {Route} failed because of an internal error. Trace {TraceId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string protocol, string route, string traceId);
}
