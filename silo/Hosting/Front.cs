using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Silo.Hosting;

/// <summary>A protocol that a datacenter serves on a port of its own, in a web application of its own.</summary>
/// <param name="Name">The name of the protocol in messages.</param>
/// <param name="Flag">The flag that sets its address.</param>
/// <param name="Address">Where it listens.</param>
/// <param name="Listen">Adds the endpoint to the server.</param>
/// <param name="Map">Adds the handlers to the application.</param>
internal sealed record Front(string Name, string Flag, IPEndPoint Address, Action<KestrelServerOptions> Listen, Action<WebApplication> Map)
{
    /// <summary>Adds the services that the application needs.</summary>
    public Action<IServiceCollection>? AddServices { get; init; }

    /// <summary>The keyspace for which the address is announced to the other datacenters; null if it is not announced.</summary>
    public string? Keyspace { get; init; }

    /// <summary>Whether its address is a URL. Otherwise it is only a host and a port.</summary>
    public bool IsHttp { get; init; } = true;

    /// <summary>The name in the output of the server and in announcements.</summary>
    public string Protocol => Name.ToLowerInvariant();
}
