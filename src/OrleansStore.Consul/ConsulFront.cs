using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Tracing;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Consul;

/// <summary>The Consul API of one datacenter. It authenticates a request, runs its handler, and maps every failure to a response.</summary>
internal sealed partial class ConsulFront : IDisposable
{
    // Recorded when the client has disconnected. This status is never sent.
    private const int AbandonedStatus = 499;
    private const string BearerPrefix = "Bearer ";

    // It covers an election, because few clients of Consul retry.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly FrontContext _front;
    private readonly FrontAuthenticator _authenticator;

    /// <param name="facade">The store and the limits. The front counts its use of them separately from the HTTP API.</param>
    /// <param name="registry">The registry of the datacenter; not owned.</param>
    /// <param name="stopping">Ends blocking queries.</param>
    public ConsulFront(FacadeContext facade, ServiceRegistry registry, CancellationToken stopping)
    {
        var keyspace = new FrontKeyspace(facade.Store, ServiceRegistry.Keyspace, facade.Time);
        _front = new FrontContext(facade, keyspace, registry, new ConsulMetrics(facade.Store.Datacenter), stopping);
        _authenticator = new FrontAuthenticator(facade.Store, facade.Options, "consul", _front.Metrics.Meter, facade.Time);
    }

    public async Task HandleAsync(HttpContext http)
    {
        var target = RequestTarget.Parse(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        var exchange = new Exchange(http, target, endpoint: null, _front.Facade) { Timeout = Timeout };
        var (connection, name) = (http.Features.Get<ConnectionEntry>(), "unknown");
        connection?.Begin();
        try
        {
            // The parser of targets rewrites the paths of keyspaces, which Consul does not have.
            var (route, argument) = ConsulRoutes.Find(exchange.Method, target.Keyspace is null ? target.Path : default);
            name = route.Name;
            exchange.Trace = StoreActivities.IsOn ? HttpSpans.Start(http, $"Consul {name}", exchange.Store.Datacenter, false, _front.Facade.Time) : null;
            await route.Handler(await EnterAsync(exchange, route, argument));
        }
        catch (Exception exception)
        {
            // The outermost handler: every exception gets the response that promises least about the outcome.
            await FailAsync(exchange, name, exception);
        }
        finally
        {
            exchange.Leave();
            exchange.Body.Release();
            connection?.End();
            HttpSpans.End(exchange.Trace, http);
            var status = exchange is { IsAbandoned: true, Response.HasStarted: false } ? AbandonedStatus : http.Response.StatusCode;
            _front.Metrics.Answered(name, status, http.Request.Query.ContainsKey("index") ? null : exchange.Elapsed);
        }
    }

    public void Dispose()
    {
        _authenticator.Dispose();
        _front.Metrics.Dispose();
    }

    // Consul's order of precedence.
    private static string? FindToken(HttpRequest request) =>
        request.Query["token"] is [{ Length: > 0 } parameter, ..] ? parameter
        : request.Headers["X-Consul-Token"] is [{ Length: > 0 } header, ..] ? header
        : request.Headers.Authorization is [{ } bearer] && bearer.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase)
            ? bearer[BearerPrefix.Length..].Trim()
            : null;

    private async ValueTask<ConsulCall> EnterAsync(Exchange exchange, ConsulRoute route, string argument)
    {
        exchange.Caller = await _authenticator.AuthenticateAsync(exchange.Http, FindToken(exchange.Http.Request));
        var call = new ConsulCall(exchange, _front, $"consul {route.Name}", argument);
        await exchange.Store.RequireEntryAsync(call.Operation, _front.Keyspace.Name, call.Context, call.Aborted);
        call.Query.Validate();
        _ = call.RequireDatacenter(call.Query.Text("dc"));
        return call;
    }

    private async Task FailAsync(Exchange exchange, string route, Exception exception)
    {
        if (exception is OperationCanceledException or IOException && exchange.IsAbandoned)
        {
            return;
        }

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
            LogFault(_front.Facade.Log, exception, route, exchange.Http.TraceIdentifier);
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
        await UnreadBody.FinishAsync(exchange);
    }

    [LoggerMessage(EventId = 5701, Level = LogLevel.Error, Message = "The Consul call {Route} failed because of an internal error. Request {RequestId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string route, string requestId);
}
