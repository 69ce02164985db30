using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Requests;

namespace OrleansStore.Consul;

/// <summary>The Consul API of one datacenter. It authenticates a request, runs its handler, and maps every failure to a response.</summary>
internal sealed class ConsulFront : RequestSkeleton<ConsulRequest>, IDisposable
{
    // It covers an election, because few clients of Consul retry.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly FrontContext _front;
    private readonly FrontAuthenticator _authenticator;

    /// <param name="facade">The store and the limits.</param>
    /// <param name="registry">The registry of the datacenter; not owned.</param>
    /// <param name="stopping">Ends blocking queries.</param>
    public ConsulFront(FacadeContext facade, ServiceRegistry registry, CancellationToken stopping)
        : base("Consul")
    {
        var keyspace = new FrontKeyspace(facade.Store, ServiceRegistry.Keyspace, facade.Time);
        _front = new FrontContext(facade, keyspace, registry, new ConsulMetrics(facade.Store.Datacenter), stopping);
        _authenticator = new FrontAuthenticator(facade, "consul", _front.Metrics.Meter);
    }

    public Task HandleAsync(HttpContext http)
    {
        var target = RequestTarget.Parse(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        return ServeAsync(new ConsulRequest(http, target, _front.Facade) { Timeout = Timeout });
    }

    public void Dispose() => _front.Metrics.Dispose();

    protected override void FindRoute(ConsulRequest exchange)
    {
        // The parser of targets rewrites the paths of keyspaces, which Consul does not have.
        var (route, argument) = ConsulRoutes.Find(exchange.Method, exchange.Target.Keyspace is null ? exchange.Target.Path : default);
        exchange.Found = (route, new ConsulCall(exchange, _front, $"consul {route.Name}", argument));
    }

    protected override string NameOf(ConsulRequest exchange) => exchange.Found?.Route.Name ?? "unknown";

    protected override Task RunAsync(ConsulRequest exchange) => exchange.Found!.Value.Route.Handler(exchange.Found.Value.Call);

    protected override void Count(ConsulRequest exchange, int status) =>
        _front.Metrics.Answered(NameOf(exchange), status, exchange.Http.Request.Query.ContainsKey("index") ? null : exchange.Elapsed);

    protected override async ValueTask<bool> EnterAsync(ConsulRequest exchange)
    {
        _front.Facade.Pages.RequireKnownHost(exchange.Http.Request);
        if (WebPageGuard.IsForeignWrite(exchange.Http.Request))
        {
            throw new StoreException(ErrorCode.Forbidden, "Web pages cannot write through the Consul port. Use the HTTP API.");
        }

        var (route, call) = exchange.Found!.Value;
        if (!route.IsPublic)
        {
            exchange.Caller = await _authenticator.AuthenticateAsync(exchange.Http, call.Query.Token);
            await exchange.Store.RequireEntryAsync(call.Operation, _front.Keyspace.Name, call.Context, call.Aborted);
        }

        if (!route.HasFilter && call.Query.Text("filter") is not null)
        {
            throw ConsulException.Unsupported("the parameter filter in this call");
        }

        if (call.Query.Has("cached"))
        {
            // There is no cache, so every answer is fresh.
            exchange.Response.Headers["X-Cache"] = "MISS";
        }

        call.Query.Validate();
        call.Query.RefuseOtherGuards(route.Guards);
        _ = call.RequireDatacenter(call.Query.Text("dc"));
        return true;
    }

    protected override async Task FailAsync(ConsulRequest exchange, Exception exception)
    {
        var problem = exception switch
        {
            ProblemException refusal => refusal.Problem,
            StoreException refusal => ProblemDetails.Of(refusal, exchange.IsProposed),
            IOException when exchange is { IsProposed: false, Body: { IsStarted: true, IsCompleted: false } } =>
                Problem.BadRequest("The request body is incomplete, or its chunked encoding is invalid.") with { ClosesConnection = true },
            _ => null,
        };
        var failure = problem is null ? exception as ConsulException : ConsulException.Of(problem);
        if (failure is null)
        {
            ReportFault(exchange, exception);
            failure = ConsulException.Failed($"The server failed, and a write may have taken effect. Search its log for {exchange.Http.TraceIdentifier}.");
        }

        if (exchange.Response.HasStarted)
        {
            exchange.Http.Abort();
            return;
        }

        if (problem is { ClosesConnection: true })
        {
            UnreadBody.Close(exchange);
        }

        exchange.Response.Clear();
        exchange.Response.Headers.Allow = failure.Allow;
        await Answers.SendTextAsync(exchange, failure.Status, failure.Message);
    }
}
