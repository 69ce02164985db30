namespace OrleansStore.Client;

/// <summary>
/// Selects the datacenter that a request is sent to first. With every strategy, a failed endpoint is skipped for a while and the request fails over to the
/// next.
/// </summary>
public enum EndpointSelection
{
    /// <summary>The first healthy endpoint in <see cref="StoreClientOptions.Endpoints"/>. See also <see cref="StoreClientOptions.PrefersLeaders"/>.</summary>
    Ordered = 1,

    /// <summary>The endpoint with the lowest network latency, which is measured periodically. Endpoints with similar latency keep their order.</summary>
    Nearest = 2,

    /// <summary>Each endpoint in turn.</summary>
    RoundRobin = 3,

    /// <summary>A random endpoint.</summary>
    Random = 4,

    /// <summary>The endpoint with the lowest recent response time. One request in 16 goes to another endpoint in turn, to measure it.</summary>
    LeastResponseTime = 5,
}
