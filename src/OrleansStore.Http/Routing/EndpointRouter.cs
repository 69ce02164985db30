using System.Diagnostics;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Routing;

/// <summary>Runs ASP.NET Core endpoint routing on the raw request target.</summary>
/// <remarks>
/// The application's own routing cannot be used. It sees the path after the server has decoded escapes and removed dot segments, so the key
/// <c>a/../../status</c> would reach another endpoint. And a host made with <c>CreateEmptyBuilder</c> has no routing services.
/// </remarks>
internal sealed class EndpointRouter : IDisposable
{
    private readonly ServiceProvider _services;
    private readonly RequestDelegate _match;
    private readonly Dictionary<string, Endpoint> _keyEndpoints;
    private readonly Dictionary<string, Endpoint> _fileEndpoints;

    /// <param name="map">Maps the endpoints.</param>
    /// <param name="host">The services of the application, or null. If they include authorization, it is applied to the endpoints.</param>
    public EndpointRouter(Action<IEndpointRouteBuilder> map, IServiceProvider? host)
    {
        _services = new ServiceCollection()
            .AddLogging()
            .AddMetrics()
            .AddRoutingCore()
            .AddSingleton(_ => new DiagnosticListener("OrleansStore.Http.Routing"))
            .AddSingleton<MatcherPolicy, ExactMatchPolicy>()
            .BuildServiceProvider();

        // The pipeline is cut in two, because the facade applies its limits between matching an endpoint and running it.
        RequestDelegate execute = null!;
        _match = new ApplicationBuilder(_services)
            .UseRouting()
            .Use(next =>
            {
                execute = next;
                return static _ => Task.CompletedTask;
            })
            .UseEndpoints(map)
            .Build();
        var authorizes = host?.GetService<IServiceProviderIsService>()?.IsService(typeof(IPolicyEvaluator)) == true;
        Execute = authorizes ? new ApplicationBuilder(host!).UseAuthorization().Use(_ => execute).Build() : execute;
        (_keyEndpoints, _fileEndpoints) = (EndpointsOf(Route.KeyPrefix), EndpointsOf(Route.FilePrefix));

        Dictionary<string, Endpoint> EndpointsOf(string prefix) => Endpoints.Endpoints
            .Where(endpoint => endpoint.Metadata.GetRequiredMetadata<Route>().Matches(prefix))
            .SelectMany(static endpoint => endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [], (endpoint, method) => (method, endpoint))
            .ToDictionary();
    }

    /// <summary>All endpoints of the API.</summary>
    public EndpointDataSource Endpoints => _services.GetRequiredService<EndpointDataSource>();

    /// <summary>Authorizes and runs the endpoint that is set on the request.</summary>
    public RequestDelegate Execute { get; }

    /// <summary>Finds the endpoint of a request, or returns null if the API has no such path. The request is left unchanged.</summary>
    public ValueTask<Endpoint?> MatchAsync(HttpContext http, RequestTarget target)
    {
        // Puts and gets skip the matcher, because it allocates route values.
        var (prefix, endpoints) = KeyRequest.NamesOneKey(target, http.Request.Method) ? (Route.KeyPrefix, _keyEndpoints)
            : target.Path.StartsWith(Route.FilePrefix, StringComparison.Ordinal) ? (Route.FilePrefix, _fileEndpoints)
            : (null, null);
        return endpoints?.GetValueOrDefault(http.Request.Method) is { } endpoint
            ? new(endpoint)
            : MatchAsync(http, prefix ?? target.Path.ToString(), inKeyspace: target.Keyspace is not null);
    }

    public void Dispose() => _services.Dispose();

    private async ValueTask<Endpoint?> MatchAsync(HttpContext http, string rawPath, bool inKeyspace)
    {
        var request = http.Request;
        var (path, values, endpoint) = (request.Path, request.RouteValues, http.GetEndpoint());
        request.Path = new PathString(rawPath);
        http.SetEndpoint(null);
        await _match(http);
        var found = http.GetEndpoint();
        (request.Path, request.RouteValues) = (path, values);
        http.SetEndpoint(endpoint);
        return inKeyspace && found?.Metadata.GetMetadata<Route>() is { IsPerKeyspace: false } ? null : found;
    }
}
