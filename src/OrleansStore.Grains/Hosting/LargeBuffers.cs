using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace OrleansStore.Grains.Hosting;

/// <summary>The buffers of the gateway port. Kestrel fills one with each system call, and its own have only 4 KiB. An idle connection holds none.</summary>
internal sealed class LargeBuffers : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    public override int MaxBufferSize => 64 << 10;

    /// <summary>Returns options that use these buffers. Kestrel takes a pool only from the services of a web host.</summary>
    public static async ValueTask<SocketTransportOptions> CreateSocketOptionsAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseSockets();
        await using var services = builder.Services.AddSingleton<IMemoryPoolFactory<byte>, LargeBuffers>().BuildServiceProvider();
        return services.GetRequiredService<IOptions<SocketTransportOptions>>().Value;
    }

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Shared.Rent(Math.Max(minBufferSize, MaxBufferSize));

    protected override void Dispose(bool disposing)
    {
        // The buffers belong to the shared pool.
    }
}
