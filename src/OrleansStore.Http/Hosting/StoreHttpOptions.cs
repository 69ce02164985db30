using System.Net;
using OrleansStore.Http.Listening;
using OrleansStore.Storage.Files;

namespace OrleansStore.Http.Hosting;

/// <summary>How a store that runs inside your application serves its HTTP API.</summary>
public sealed class StoreHttpOptions
{
    /// <summary>The address and port to listen on. The default is 127.0.0.1:5101, where <c>ostore</c> looks first.</summary>
    /// <remarks>Beyond loopback, the start needs access control and <see cref="Tls"/>, or an access mode that you have set to off yourself.</remarks>
    public IPEndPoint Listen { get; set; } = new(IPAddress.Loopback, 5101);

    /// <summary>The certificate files for HTTPS. The default is null, for plain HTTP. The start fails if the files cannot be used.</summary>
    public HttpTlsOptions? Tls { get; set; }

    /// <summary>The address that clients discover for this datacenter. Null means <see cref="Listen"/>, unless that is a wildcard address.</summary>
    public Uri? PublicAddress { get; set; }

    /// <summary>The limits of requests and responses.</summary>
    /// <remarks>If the process has little memory, the budgets for bodies and responses shrink, unless you have changed them.</remarks>
    public HttpFacadeOptions Facade { get; set; } = new() { Engine = "orleans", AllowsMultiplexing = true };

    internal MemoryPlan Memory { get; set; } = MemoryPlan.OfProcess(configuredBytes: null);

    internal DescriptorShares Descriptors { get; set; } = new(DescriptorLimit.Read());
}
