using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Disks;

/// <summary>Serves the disks of this silo to the other silos. It is a grain service and not a grain, because a disk belongs to a machine.</summary>
[Reentrant]
internal sealed class DiskService(GrainId id, Silo silo, ILoggerFactory loggers, StoreEngine engine, DiskServiceClient client, ClusterClientGate gate)
    : GrainService(id, silo, loggers), IDiskService, IIncomingGrainCallFilter
{
    /// <summary>Refuses cluster clients, because a stream gives access to all blocks.</summary>
    public Task Invoke(IIncomingGrainCallContext context) => ClusterClientGate.IsFromClusterClient(context)
        ? gate.Refuse(context, "Only the silos of the cluster may call this service. Use IStore or the HTTP API.")
        : context.Invoke();

    public async ValueTask<bool> OpenAsync(StreamId stream, string from)
    {
        var connection = await client.CreateStreamAsync(stream, new SiloName(from));
        if (engine.Files?.TryAcceptFromSilo(connection) == true)
        {
            return true;
        }

        await connection.DisposeAsync();
        return false;
    }

    public ValueTask<bool> SendAsync(StreamBatch batch) => client.Streams.ReceiveAsync(batch);

    public ValueTask AbortAsync(StreamId stream, string from)
    {
        client.Streams.Break(stream, from);
        return ValueTask.CompletedTask;
    }
}
