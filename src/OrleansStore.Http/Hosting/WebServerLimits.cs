using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Listening;

namespace OrleansStore.Http.Hosting;

/// <summary>The memory and file descriptors that the store's web servers in one process share for their connections. Dispose of it after them.</summary>
internal sealed class WebServerLimits(MemoryPlan memory, DescriptorShares descriptors, ILoggerFactory loggers, TimeProvider time) : IDisposable
{
    private readonly AcceptBound _accepted = new(descriptors.HighestAccepted);

    public ConnectionLimit Connections { get; } = new("http", (int)Math.Min(descriptors.HttpConnections, memory.Connections), time, loggers)
    {
        HighestDescriptor = descriptors.HighestServed,
        MemoryCapacity = memory.WeightedConnections,
        Headers = new HeaderBudget(memory.HeaderBytes),
        Http2 = new Http2Budget(memory.ReadAheadBytes, memory.Http2Streams),
    };

    /// <summary>Returns the builder of a server that keeps to these limits. It has no endpoints yet.</summary>
    /// <param name="servesOperators">Whether it is for the REST API, which has the health checks and the administration.</param>
    public WebApplicationBuilder CreateBuilder(bool servesOperators)
    {
        var builder = StoreHttpServer.CreateBuilder(loggers, memory);
        builder.WebHost.ConfigureKestrel(server => server.ConfigureOrleansStore(Connections, servesOperators));

        // Kestrel tries the factory that was registered last first.
        builder.Services.AddSingleton<IConnectionListenerFactory>(services =>
            new BoundedListenerFactory(ActivatorUtilities.CreateInstance<SocketTransportFactory>(services), _accepted));
        return builder;
    }

    public void Dispose() => Connections.Dispose();
}
