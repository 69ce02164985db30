using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Tests.Hosting;

[Trait("Category", "Quick")]
public sealed class GatewaySocketsTests
{
    private readonly int _siloPort = FreePorts.Take(2);

    private int GatewayPort => _siloPort + 1;

    [Fact]
    public async Task Gateway_StopsItsWriter_WhileTheClientDoesNotRead()
    {
        object? key = null;
        using var host = Build(services => key = services.Last(static each => each.ServiceType == typeof(IConnectionListenerFactory)).ServiceKey);
        var endpoint = new IPEndPoint(IPAddress.Loopback, GatewayPort);
        await using var listener = await host.Services.GetRequiredKeyedService<IConnectionListenerFactory>(key).BindAsync(endpoint);
        using var client = new TcpClient();
        await client.ConnectAsync(endpoint);
        await using var connection = (await listener.AcceptAsync())!;
        var bytes = new byte[64 << 20];

        var written = connection.Transport.Output.WriteAsync(bytes).AsTask();
        var hasWaited = !written.IsCompleted;
        await client.GetStream().ReadExactlyAsync(bytes);
        await written;

        Assert.True(hasWaited);
    }

    [Fact]
    public async Task Gateway_AbortsAFrozenClient_AfterItsPortWasClosed()
    {
        object? key = null;
        using var host = Build(services => key = services.Last(static each => each.ServiceType == typeof(IConnectionListenerFactory)).ServiceKey);
        var endpoint = new IPEndPoint(IPAddress.Loopback, GatewayPort);
        await using var listener = await host.Services.GetRequiredKeyedService<IConnectionListenerFactory>(key).BindAsync(endpoint);
        using var client = new TcpClient();
        await client.ConnectAsync(endpoint);
        var connection = (await listener.AcceptAsync())!;
        var written = connection.Transport.Output.WriteAsync(new byte[64 << 20]).AsTask();

        await listener.UnbindAsync();

        Assert.True((await written.WaitAsync(TimeSpan.FromSeconds(20))).IsCompleted);
        await connection.DisposeAsync();
    }

    [Fact]
    public void TransportOfTheApplication_IsKept()
    {
        var own = new OwnTransport();

        using var host = Build(services => services.AddKeyedSingleton<IConnectionListenerFactory>("own", (_, _) => own));

        Assert.Same(own, host.Services.GetRequiredKeyedService<IConnectionListenerFactory>("own"));
    }

    /// <summary>Builds a silo that hosts the store, without starting it.</summary>
    private IHost Build(Action<IServiceCollection> beforeTheStore)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleans(silo =>
        {
            beforeTheStore(silo.Services);
            silo.UseLocalhostClustering(_siloPort, GatewayPort).AddOrleansStore(static _ => { });
        });
        return builder.Build();
    }

    private sealed class OwnTransport : IConnectionListenerFactory
    {
        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => throw new NotSupportedException();
    }
}
