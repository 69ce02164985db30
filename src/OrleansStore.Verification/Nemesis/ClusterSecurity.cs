using OrleansStore.Client;
using OrleansStore.Client.Http;

namespace OrleansStore.Verification.Nemesis;

/// <summary>The certificates, keys and tokens of a run. This class has none, and derived classes add them.</summary>
internal class ClusterSecurity
{
    public static readonly ClusterSecurity None = new();

    /// <summary>The scheme of the addresses of a started cluster.</summary>
    public virtual string Scheme => Uri.UriSchemeHttp;

    /// <summary>The end of the description of a started cluster.</summary>
    public virtual string Description => string.Empty;

    /// <summary>Returns the additional flags for the process of a datacenter.</summary>
    public virtual IEnumerable<string> ArgumentsOf(string datacenter) => [];

    /// <summary>Completes the options of a client that probes the cluster or injects faults, and returns them.</summary>
    public virtual StoreClientOptions ForOperator(StoreClientOptions options) => options;

    /// <summary>Completes the options of a client whose results are checked, and returns them.</summary>
    public virtual StoreClientOptions ForWorkload(StoreClientOptions options) => options;

    /// <summary>Creates a handler for an operator's requests to single datacenters.</summary>
    public HttpMessageHandler CreateHandler(TimeProvider time, TimeSpan? connectTimeout = null) =>
        new HandlerFactory(ForOperator(new StoreClientOptions { ConnectTimeout = connectTimeout ?? Timeout.InfiniteTimeSpan }), time).Create(int.MaxValue);
}
