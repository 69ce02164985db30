using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansStore.Service.Memory;

namespace OrleansStore.Grains.Hosting;

/// <summary>The buffers of the gateway port. They are large while enough of those are free, because the blocks of files arrive there.</summary>
internal sealed class GatewayBuffers : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private readonly LargeBuffers _large = new(128 * MemoryPlan.OfProcess(configuredBytes: null).OutputBufferBytes);

    public override int MaxBufferSize => LargeBuffers.BufferBytes;

    /// <summary>Returns options that use these buffers. Kestrel takes a pool only from the services of a web host.</summary>
    public static async ValueTask<SocketTransportOptions> CreateSocketOptionsAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseSockets();
        await using var services = builder.Services.AddSingleton<IMemoryPoolFactory<byte>, GatewayBuffers>().BuildServiceProvider();
        return services.GetRequiredService<IOptions<SocketTransportOptions>>().Value;
    }

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => (minBufferSize <= MaxBufferSize ? _large.TryRent() : null) ?? Shared.Rent(minBufferSize);

    protected override void Dispose(bool disposing)
    {
        // The pool holds only managed memory.
    }
}
