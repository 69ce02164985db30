using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using OrleansStore.Contract;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Metrics;
using OrleansStore.Http.Multiplexing;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Routing;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Tracing;
using OrleansStore.Http.Watches;

namespace OrleansStore.Http;

/// <summary>
/// The REST API of one datacenter, as middleware. It finds the endpoint of a request, admits and authenticates it, and maps every failure to a response.
/// </summary>
internal sealed partial class StoreFacade : IDisposable
{
    private readonly FacadeContext _context;
    private readonly RequestMetrics _metrics;
    private readonly MetricCollector _collector;
    private readonly Entrance _entrance;
    private int _inFlight;

    /// <summary>Creates the facade.</summary>
    /// <param name="context">The store and the limits.</param>
    /// <param name="stopping">Set when the process begins to stop.</param>
    /// <param name="host">The services of the application, for its authorization policies.</param>
    /// <param name="conventions">Adds conventions, such as <c>RequireAuthorization</c>, to all endpoints.</param>
    public StoreFacade(
        FacadeContext context, IServiceProvider? host, Action<IEndpointConventionBuilder>? conventions, CancellationToken stopping)
    {
        _context = context;
        _collector = new MetricCollector(context.Store.Datacenter, context.Options.MaxSeriesPerMetric);
        _metrics = new RequestMetrics(context, () => Volatile.Read(ref _inFlight));
        _entrance = new Entrance(context, _metrics.Meter);
        Router = new EndpointRouter(Map, host);

        void Map(IEndpointRouteBuilder endpoints)
        {
            var all = endpoints.MapGroup("");
            conventions?.Invoke(all);
            StoreRoutes.Map(new RouteGroup(all), new MetricsHandler(_collector), new OpenApiHandler(() => Router!.Endpoints.Endpoints), stopping);
            new MultiplexHandler(http => HandleAsync(http, static _ => Task.CompletedTask), stopping).Map(new RouteGroup(all));
        }
    }

    /// <summary>Creates a facade without authorization middleware.</summary>
    public StoreFacade(FacadeContext context, CancellationToken stopping)
        : this(context, host: null, conventions: null, stopping)
    {
    }

    /// <summary>Holds the endpoints of the API, and matches requests to them.</summary>
    public EndpointRouter Router { get; }

    /// <summary>Handles a request, or passes it on if an endpoint of the application has its path.</summary>
    public Task HandleAsync(HttpContext http, RequestDelegate next)
    {
        var target = RequestTarget.Parse(http.Features.Get<IHttpRequestFeature>()!.RawTarget);
        var match = Router.MatchAsync(http, target);
        return match.IsCompletedSuccessfully ? HandleAsync(http, next, target, match.Result) : HandleAsync(http, next, target, match);
    }

    public void Dispose()
    {
        Router.Dispose();
        _entrance.Dispose();
        _metrics.Dispose();
        _collector.Dispose();
    }

    private async Task HandleAsync(HttpContext http, RequestDelegate next, RequestTarget target, ValueTask<Endpoint?> match) =>
        await HandleAsync(http, next, target, await match);

    private Task HandleAsync(HttpContext http, RequestDelegate next, RequestTarget target, Endpoint? endpoint)
    {
        // An application may have its own pages at these paths.
        if ((endpoint is null || target.Path is "/" || target.Path.StartsWith("/console", StringComparison.Ordinal)) && http.GetEndpoint() is not null)
        {
            return PassAsync(http, next);
        }

        var exchange = new Exchange(http, target, endpoint, _context);
        http.SetEndpoint(endpoint);
        http.Features.Set(exchange);
        return ServeAsync(exchange);
    }

    private static async Task PassAsync(HttpContext http, RequestDelegate next)
    {
        var connection = http.Features.Get<ConnectionEntry>();
        connection?.Begin();
        try
        {
            await next(http);
        }
        finally
        {
            connection?.End();
        }
    }

    private async Task ServeAsync(Exchange exchange)
    {
        Interlocked.Increment(ref _inFlight);
        var connection = exchange.Http.Features.Get<ConnectionEntry>();
        connection?.Begin();
        try
        {
            ExchangeTracing.Begin(exchange);
            if (_context.Cors?.Apply(exchange.Http) == true)
            {
                await UnreadBody.LeaveAsync(exchange, _context.Options.DrainLimitBytes);
                Reply.Start(exchange, StatusCodes.Status204NoContent);
            }
            else
            {
                await (exchange.Route.IsGuarded && _context.Requests.IsFull ? RefuseAsync(exchange) : AnswerAsync(exchange));
            }

            await UnreadBody.FinishAsync(exchange);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException && exchange.IsAbandoned)
        {
            // The client disconnected, so no response is needed. A write in progress continues.
        }
        finally
        {
            exchange.Leave();
            exchange.Body.Release();
            connection?.End();
            _metrics.Answered(exchange);
            HttpSpans.End(exchange.Trace, exchange.Http);
            Interlocked.Decrement(ref _inFlight);
        }
    }

    private Task RefuseAsync(Exchange exchange)
    {
        _context.Requests.CountRefused();
        return FailAsync(exchange, Problem.Throttled(RequestGate.Refusal));
    }

    private static Task FailAsync(Exchange exchange, Problem problem) =>
        EventStreamRetry.Applies(exchange, problem) ? EventStreamRetry.SendAsync(exchange, problem) : Reply.ProblemAsync(exchange, problem);

    private async Task AnswerAsync(Exchange exchange)
    {
        Problem problem;
        try
        {
            await _entrance.EnterAsync(exchange);
            await CheckAndHandleAsync(exchange);
            return;
        }
        catch (Exception e) when (!exchange.Response.HasStarted && (!exchange.IsAbandoned || e is ProblemException or MalformedJsonException))
        {
            // The outermost handler: every exception gets the response that promises least about the outcome.
            problem = ProblemOf(exchange, e);
        }

        exchange.Response.Clear();
        await FailAsync(exchange, problem);
    }

    private Task CheckAndHandleAsync(Exchange exchange)
    {
        var problem = exchange.Route.IsGuarded
            ? RequestHeaders.RefuseOtherSites(exchange) ?? RequestHeaders.ReadTimeout(exchange) ?? UnusedHeaders.Refuse(exchange)
            : null;
        if (problem is not null)
        {
            return Reply.ProblemAsync(exchange, problem);
        }

        if (!HttpMethods.IsPut(exchange.Method) && !HttpMethods.IsPost(exchange.Method))
        {
            // Handle an unneeded body first, because the response must say whether the connection stays open.
            var leaving = UnreadBody.LeaveAsync(exchange, _context.Options.DrainLimitBytes);
            if (!leaving.IsCompletedSuccessfully)
            {
                return HandleAfterAsync(leaving, exchange);
            }
        }

        return HandleAsync(exchange);
    }

    private async Task HandleAfterAsync(ValueTask leaving, Exchange exchange)
    {
        await leaving;
        await HandleAsync(exchange);
    }

    private Task HandleAsync(Exchange exchange) => exchange.Route == Route.Unknown
        ? Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, "The API has no such path. /openapi/v1.json lists all paths."))
        : Router.Execute(exchange.Http);

    private Problem ProblemOf(Exchange exchange, Exception exception)
    {
        switch (exception)
        {
            case BadHttpRequestException:
            case IOException when exchange is { IsProposed: false, Body: { IsStarted: true, IsCompleted: false } }:
                return Problem.BadRequest("The request body is incomplete, or its chunked encoding is invalid.") with { ClosesConnection = true };
            case ProblemException refusal:
                return refusal.Problem;
            case MalformedJsonException mistake:
                return Problem.Of(mistake);
            case StoreException { Code: ErrorCode.Unauthenticated } refusal when exchange.HasTooManyFailures:
                return new Problem(ProblemTypes.TooManyFailures, $"{refusal.Message} Too many bad credentials came from this address, so wait before a retry.")
                {
                    RetryAfter = FailureLimiter.Period,
                };
            case StoreException store:
                return ProblemDetails.Of(store, exchange.IsProposed);
            case OperationCanceledException when !exchange.IsProposed:
                return new Problem(ProblemTypes.Unavailable, "The request was cancelled before it was served. Retry it.");
            default:
                LogFault(_context.Log, exception, exchange.Route.Template, exchange.Http.TraceIdentifier);
                return exchange.IsProposed
                    ? ProblemDetails.FateUnknown()
                    : new Problem(ProblemTypes.Internal, "The server failed. Search its log for this requestId.");
        }
    }

    [LoggerMessage(EventId = 5001, Level = LogLevel.Error, Message = "A request to {Route} failed because of an internal error. Trace {TraceId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string route, string traceId);
}
