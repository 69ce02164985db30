using Orleans.Concurrency;
using Orleans.Services;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Disks;

/// <summary>The grain service through which the other silos of a cluster reach the disks of a silo. It carries byte streams.</summary>
/// <remarks>Orleans derives the address of the service from the full name of this interface, so it must not be renamed or moved.</remarks>
internal interface IDiskService : IGrainService
{
    /// <summary>Opens a stream, and returns false if the store of this silo does not run.</summary>
    /// <param name="stream">The stream id, chosen by the caller.</param>
    /// <param name="from">The caller, as the parsable string of its <see cref="SiloAddress"/>.</param>
    [ResponseTimeout("00:00:03")]
    ValueTask<bool> OpenAsync(StreamId stream, string from);

    /// <summary>As <see cref="IPeerGatewayGrain.SendAsync"/>.</summary>
    [ResponseTimeout("00:00:05")]
    ValueTask<bool> SendAsync([Immutable] StreamBatch batch);

    /// <summary>As <see cref="IPeerGatewayGrain.AbortAsync"/>.</summary>
    [OneWay]
    ValueTask AbortAsync(StreamId stream, string from);
}
