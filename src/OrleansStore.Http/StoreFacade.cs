using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using OrleansStore.Contract;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Fronts;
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
internal sealed class StoreFacade : RequestSkeleton<Exchange>, IDisposable
{
    private const string NoConnections = "This server has reached its limit of connections. Nothing was changed. Use another server.";

    private readonly FacadeContext _context;
    private readonly RequestMetrics _metrics;
    private readonly MetricCollector _collector;
    private readonly Entrance _entrance;

    /// <summary>Creates the facade.</summary>
    /// <param name="context">The store and the limits.</param>
    /// <param name="stopping">Set when the process begins to stop.</param>
    /// <param name="host">The services of the application, for its authorization policies.</param>
    /// <param name="conventions">Adds conventions, such as <c>RequireAuthorization</c>, to all endpoints.</param>
    public StoreFacade(
        FacadeContext context, IServiceProvider? host, Action<IEndpointConventionBuilder>? conventions, CancellationToken stopping)
        : base("HTTP")
    {
        _context = context;
        _collector = new MetricCollector(context.Store.Datacenter, context.Options.MaxSeriesPerMetric);
        _metrics = new RequestMetrics(context, CountInFlight);
        _entrance = new Entrance(context, _metrics.Meter);
        var scrapes = new MetricsHandler(_collector);
        context.Options.Shared?.Metrics = scrapes;
        Router = new EndpointRouter(Map, host);

        void Map(IEndpointRouteBuilder endpoints)
        {
            var all = endpoints.MapGroup("");
            conventions?.Invoke(all);
            StoreRoutes.Map(new RouteGroup(all), scrapes, new OpenApiHandler(() => Router!.Endpoints.Endpoints), stopping);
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

    protected override string NameOf(Exchange exchange) => exchange.Route.Template;

    protected override void BeginTrace(Exchange exchange) => ExchangeTracing.Begin(exchange);

    protected override bool NeedsBrake(Exception exception) => false;

    protected override void Count(Exchange exchange, int status) => _metrics.Answered(exchange, status);

    protected override async ValueTask<bool> EnterAsync(Exchange exchange)
    {
        if (exchange.Http.Features.Get<ConnectionEntry>()?.TryAdmit(exchange.Route.IsForOperators) == false)
        {
            throw new StoreException(ErrorCode.Unavailable, NoConnections, isTransient: true);
        }

        _context.Pages.RequireKnownHost(exchange.Http.Request);
        if (_context.Cors?.Apply(exchange.Http) == true)
        {
            await UnreadBody.LeaveAsync(exchange, _context.Options.DrainLimitBytes);
            Reply.Start(exchange, StatusCodes.Status204NoContent);
            return false;
        }

        await _entrance.EnterAsync(exchange);
        if (exchange.Route.IsGuarded && _context.Requests.IsFull && !exchange.HasOverflowSlot())
        {
            _context.Requests.CountRefused();
            await RefuseAsync(exchange, RequestHeaders.ReadTimeout(exchange) ?? Problem.Throttled(RequestGate.Refusal));
            return false;
        }

        return true;
    }

    protected override Task FailAsync(Exchange exchange, Exception exception)
    {
        if (exchange.Response.HasStarted)
        {
            // The server logs the exception, and breaks the response off after the bytes that were written.
            return Task.FromException(exception);
        }

        exchange.Response.Clear();
        return RefuseAsync(exchange, ProblemOf(exchange, exception));
    }

    protected override Task RunAsync(Exchange exchange)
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
                ReportFault(exchange, exception);
                return exchange.IsProposed
                    ? ProblemDetails.FateUnknown()
                    : new Problem(ProblemTypes.Internal, "The server failed. Search its log for this requestId.");
        }
    }

    private static Task RefuseAsync(Exchange exchange, Problem problem) =>
        EventStreamRetry.Applies(exchange, problem) ? EventStreamRetry.SendAsync(exchange, problem) : Reply.ProblemAsync(exchange, problem);
}
