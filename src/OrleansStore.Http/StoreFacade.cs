using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Http.Admission;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Deletions;
using OrleansStore.Http.Keyspaces;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Listings;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Metrics;
using OrleansStore.Http.Observation;
using OrleansStore.Http.Outcomes;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Scans;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;
using OrleansStore.Http.Watches;

namespace OrleansStore.Http;

/// <summary>
/// The REST facade of one datacenter. It routes requests by their raw target, applies admission control, and maps every failure to a response.
/// </summary>
internal sealed partial class StoreFacade : IDisposable
{
    private readonly FacadeContext _context;
    private readonly RequestMetrics _metrics;
    private readonly MetricCollector _collector;
    private readonly MetricsHandler _metricsHandler;
    private readonly HealthHandler _health;
    private readonly WatchHandler _watches;
    private int _inFlight;

    /// <summary>Creates the facade.</summary>
    /// <param name="context">The store and the bounds.</param>
    /// <param name="stopping">Set when the process begins to stop.</param>
    public StoreFacade(FacadeContext context, CancellationToken stopping)
    {
        _context = context;
        _health = new HealthHandler(stopping);
        _watches = new WatchHandler(stopping);
        _collector = new MetricCollector(context.Store.Datacenter, context.Options.MaxSeriesPerMetric);
        _metricsHandler = new MetricsHandler(_collector);
        _metrics = new RequestMetrics(context, () => Volatile.Read(ref _inFlight));
    }

    /// <summary>Handles a request, or passes it on if another endpoint of the same server has its path.</summary>
    public Task HandleAsync(HttpContext http, RequestDelegate next)
    {
        var target = RequestTarget.Parse(http.Features.Get<IHttpRequestFeature>()!.RawTarget);
        var route = Route.Of(target, http.Request.Method);
        return route.Id is RouteId.Unknown or RouteId.Root && http.GetEndpoint() is not null
            ? PassAsync(http, next)
            : ServeAsync(new Exchange(http, target, route, _context));
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _collector.Dispose();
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
            await RouteAsync(exchange);
            return;
        }
        catch (Exception e) when (!exchange.Response.HasStarted && !exchange.IsAbandoned)
        {
            // The outermost handler: every exception gets the response that promises least about the outcome.
            problem = ProblemOf(exchange, e);
        }

        exchange.Response.Clear();
        await FailAsync(exchange, problem);
    }

    private Task RouteAsync(Exchange exchange)
    {
        var route = exchange.Route;
        var problem = route.IsGuarded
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

    private Task HandleAsync(Exchange exchange) => exchange.Target.Keyspace is { } keyspace ? HandleInAsync(keyspace, exchange) : DispatchAsync(exchange);

    private async Task HandleInAsync(string keyspace, Exchange exchange)
    {
        exchange.Store = await _context.Store.OpenKeyspaceAsync(keyspace, exchange.Http.RequestAborted);
        await DispatchAsync(exchange);
    }

    private Task DispatchAsync(Exchange exchange)
    {
        var route = exchange.Route;
        return (route.Id, exchange.Method) switch
        {
            (RouteId.Key, "GET" or "HEAD") => ReadHandler.HandleAsync(exchange),
            (RouteId.Key, "PUT") => WriteHandler.PutAsync(exchange),
            (RouteId.Key, "PATCH") => IncrementHandler.HandleAsync(exchange),
            (RouteId.Key, "DELETE") => WriteHandler.DeleteAsync(exchange),
            (RouteId.Scan, "GET" or "HEAD") => ScanHandler.HandleAsync(exchange),
            (RouteId.Scan, "DELETE") => PrefixDeletionHandler.HandleAsync(exchange),
            (RouteId.Transaction, "POST") => TransactionHandler.HandleAsync(exchange),
            (RouteId.Outcomes, "POST") => OutcomeHandler.HandleAsync(exchange),
            (RouteId.Locks, "GET" or "HEAD") => ListingHandler.ListLocksAsync(exchange),
            (RouteId.Lock, "POST") => LockHandler.TakeAsync(exchange),
            (RouteId.Lock, "GET" or "HEAD") => HeldLockHandler.ShowAsync(exchange),
            (RouteId.Lock, "DELETE") => HeldLockHandler.ReleaseAsync(exchange),
            (RouteId.LockKeepAlive, "POST") => HeldLockHandler.KeepAliveAsync(exchange),
            (RouteId.Leases, "GET" or "HEAD") => ListingHandler.ListLeasesAsync(exchange),
            (RouteId.Leases, "POST") => LeaseHandler.GrantAsync(exchange),
            (RouteId.Lease, "GET" or "HEAD") => LeaseHandler.ShowAsync(exchange),
            (RouteId.Lease, "DELETE") => LeaseHandler.RevokeAsync(exchange),
            (RouteId.LeaseKeepAlive, "POST") => LeaseHandler.KeepAliveAsync(exchange),
            (RouteId.LeasesKeepAlive, "POST") => LeasesHandler.KeepAliveAsync(exchange),
            (RouteId.Watch, "GET") => _watches.HandleAsync(exchange),
            (RouteId.Status, "GET" or "HEAD") => StatusHandler.HandleAsync(exchange),
            (RouteId.Endpoints, "GET" or "HEAD") => EndpointsHandler.ReadAsync(exchange),
            (RouteId.Version, "GET" or "HEAD") => VersionHandler.ReadAsync(exchange),
            (RouteId.FinalizeVersion, "POST") => VersionHandler.FinalizeAsync(exchange),
            (RouteId.Topology, "GET" or "HEAD") => TopologyHandler.ReadAsync(exchange),
            (RouteId.DatacenterChange, "POST") => TopologyHandler.ChangeAsync(exchange),
            (RouteId.Operation, "GET" or "HEAD") => TopologyHandler.ReadOperationAsync(exchange),
            (RouteId.Keyspaces, "GET" or "HEAD") => KeyspaceHandler.ListAsync(exchange),
            (RouteId.Keyspace, "GET" or "HEAD") => KeyspaceHandler.ReadAsync(exchange),
            (RouteId.Keyspace, "PUT") => KeyspaceHandler.PutAsync(exchange),
            (RouteId.Keyspace, "DELETE") => KeyspaceHandler.DeleteAsync(exchange),
            (RouteId.AdvanceRevisions, "POST") => RevisionsHandler.AdvanceAsync(exchange),
            (RouteId.Live, "GET" or "HEAD") => HealthHandler.LiveAsync(exchange),
            (RouteId.Ready, "GET" or "HEAD") => _health.ReadyAsync(exchange),
            (RouteId.OkToStop, "GET" or "HEAD") => StopHandler.HandleAsync(exchange),
            (RouteId.Metrics, "GET" or "HEAD") => _metricsHandler.HandleAsync(exchange),
            (RouteId.OpenApi, "GET" or "HEAD") => OpenApiHandler.HandleAsync(exchange),
            (RouteId.Root, "GET" or "HEAD") => RootHandler.HandleAsync(exchange),
            (RouteId.Unknown, _) => Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, "There is no such path in this interface.")),
            _ => Reply.ProblemAsync(exchange, new Problem(ProblemTypes.MethodNotAllowed, $"This path has {route.Methods}.") { Allow = route.Methods }),
        };
    }

    private Problem ProblemOf(Exchange exchange, Exception exception)
    {
        switch (exception)
        {
            case BadHttpRequestException:
            case IOException when exchange is { IsProposed: false, Body: { IsStarted: true, IsCompleted: false } }:
                return Problem.BadRequest("The body ended early, or its framing is wrong.") with { ClosesConnection = true };
            case StoreException store:
                return ProblemDetails.Of(store, exchange.IsProposed);
            case OperationCanceledException when !exchange.IsProposed:
                return new Problem(ProblemTypes.Unavailable, "The request was given up before it was served.");
            default:
                LogFault(_context.Log, exception, exchange.Route.Template, exchange.Http.TraceIdentifier);
                return exchange.IsProposed ? ProblemDetails.FateUnknown() : new Problem(ProblemTypes.Internal, "The fault was logged under this requestId.");
        }
    }
}
