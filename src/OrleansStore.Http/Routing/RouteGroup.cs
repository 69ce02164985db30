using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Routing;

/// <summary>Maps handlers to ASP.NET Core endpoints that share some settings. Derive other groups with <c>with</c>.</summary>
/// <param name="Endpoints">Receives the endpoints.</param>
internal sealed record RouteGroup(IEndpointRouteBuilder Endpoints)
{
    // Shared by all derived groups.
    private readonly Dictionary<string, Route> _routes = [];

    /// <summary>The section of the OpenAPI document.</summary>
    public string Tag { get; init; } = "operations";

    /// <inheritdoc cref="Route.IsGuarded"/>
    public bool IsGuarded { get; init; } = true;

    /// <inheritdoc cref="Route.Entry"/>
    public RouteEntry Entry { get; init; } = RouteEntry.Store;

    /// <inheritdoc cref="Route.IsPerKeyspace"/>
    public bool IsPerKeyspace { get; init; }

    /// <summary>Maps GET and HEAD.</summary>
    public IEndpointConventionBuilder Get(string pattern, string name, Func<Exchange, Task> handler, string summary) =>
        Map([HttpMethods.Get, HttpMethods.Head], pattern, name, handler, summary);

    public IEndpointConventionBuilder Put(string pattern, string name, Func<Exchange, Task> handler, string summary) =>
        Map([HttpMethods.Put], pattern, name, handler, summary);

    public IEndpointConventionBuilder Post(string pattern, string name, Func<Exchange, Task> handler, string summary) =>
        Map([HttpMethods.Post], pattern, name, handler, summary);

    public IEndpointConventionBuilder Delete(string pattern, string name, Func<Exchange, Task> handler, string summary) =>
        Map([HttpMethods.Delete], pattern, name, handler, summary);

    /// <summary>Maps an operation. The first operation of a path also maps the 405 response for all other methods.</summary>
    /// <param name="methods">The HTTP methods.</param>
    /// <param name="pattern">The path; see <see cref="Route"/>.</param>
    /// <param name="name">The endpoint name, which is also the OpenAPI operation id.</param>
    /// <param name="handler">Answers the request.</param>
    /// <param name="summary">The summary in the OpenAPI document.</param>
    public IEndpointConventionBuilder Map(string[] methods, string pattern, string name, Func<Exchange, Task> handler, string summary)
    {
        if (!_routes.TryGetValue(pattern, out var route))
        {
            var isData = Tag is "keys" or "files" or "transactions" or "collections";
            _routes[pattern] = route = new Route(pattern)
            {
                IsGuarded = IsGuarded,
                Entry = Entry,
                IsPerKeyspace = IsPerKeyspace,
                IsCoordination = !isData,
                IsForOperators = !isData && Tag is not ("locks" or "leases" or "services") && name != "multiplex",
            };
            Map(route, RefuseMethodAsync);
        }

        route.Methods.AddRange(methods);
        return Map(route, handler).WithMetadata(new HttpMethodMetadata(methods)).WithName(name).WithTags(Tag).WithSummary(summary);
    }

    private IEndpointConventionBuilder Map(Route route, Func<Exchange, Task> handler)
    {
        RequestDelegate run = http => http.Features.Get<Exchange>() is var exchange && exchange!.Target.Keyspace is { } keyspace
            ? HandleInAsync(keyspace, exchange, handler)
            : AmbiguousPlus.GuardAsync(exchange, handler);
        return Endpoints.Map(route.FrameworkPattern, run).WithOrder(route.Order).WithMetadata(route);
    }

    private static async Task HandleInAsync(string keyspace, Exchange exchange, Func<Exchange, Task> handler)
    {
        exchange.Store = await exchange.Facade.Store.OpenKeyspaceAsync(keyspace, exchange.Http.RequestAborted);
        await AmbiguousPlus.GuardAsync(exchange, handler);
    }

    private static Task RefuseMethodAsync(Exchange exchange)
    {
        var allow = string.Join(", ", exchange.Route.Methods);
        var problem = new Problem(ProblemTypes.MethodNotAllowed, $"{exchange.Route.Template} supports only these methods: {allow}.") { Allow = allow };
        return Reply.ProblemAsync(exchange, problem);
    }
}
