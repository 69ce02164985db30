using OrleansStore.Cli.Endpoints;

namespace OrleansStore.Cli.Bench.Wire;

/// <summary>Sends raw HTTP/1.1 requests over its own connections. Callers are assigned round-robin to connections, and connections to endpoints.</summary>
internal sealed class WireDriver : IBenchDriver
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(100);

    // The store responds within the request's deadline, if only with an error. A response that is later by more than this counts as lost.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly BenchPlan _plan;
    private readonly TimeProvider _time;
    private readonly ConnectionSecurity _security;
    private readonly SplitMix64 _random;

    public WireDriver(BenchPlan plan, TimeProvider time, ConnectionSecurity security)
    {
        _security = security;
        _plan = plan;
        _time = time;
        _random = new SplitMix64(plan.Seed);
    }

    public async Task RunAsync(IReadOnlyList<ICallerScript> callers)
    {
        var connections = Enumerable.Range(0, Math.Min(_plan.Connections, callers.Count)).Select(index => Connect(index, callers)).ToList();
        using var watch = _time.CreateTimer(
            _ => connections.ForEach(connection => connection.Watch(_plan.Timeout + Grace)), null, WatchInterval, WatchInterval);
        await Task.WhenAll(connections.Select(connection => connection.RunAsync()));
    }

    public void Dispose()
    {
    }

    private WireConnection Connect(int index, IReadOnlyList<ICallerScript> callers)
    {
        var endpoint = _plan.Endpoints[index % _plan.Endpoints.Count];
        var own = callers.Where((_, caller) => caller % _plan.Connections == index);
        var tls = endpoint.Scheme == Uri.UriSchemeHttps ? _security.CreateTlsOptions(endpoint.IdnHost) : null;
        return new WireConnection(endpoint, tls, new WireRequests(_plan, endpoint, _random.Fork(), _security.Token?.Value), own, _time);
    }
}
