using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Creates clients that fail over to another datacenter and return to their preferred one quickly.</summary>
internal static class FailoverStore
{
    /// <param name="endpoints">The datacenters.</param>
    /// <param name="first">The index of the preferred datacenter. The others follow in order.</param>
    /// <param name="timeout">How long a call may take.</param>
    /// <param name="clock">The time of the run.</param>
    /// <param name="security">The token and certificates.</param>
    public static HttpStore Create(IReadOnlyList<Uri> endpoints, int first, TimeSpan timeout, NemesisClock clock, ClusterSecurity security) => new(
        security.ForWorkload(new StoreClientOptions
        {
            Endpoints = [.. endpoints.Skip(first), .. endpoints.Take(first)],
            Timeout = timeout,
            EndpointRest = TimeSpan.FromMilliseconds(50),
            MaxEndpointRest = TimeSpan.FromMilliseconds(250),
        }),
        clock.Provider);
}
