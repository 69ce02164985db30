using Orleans.Concurrency;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Silos;

/// <summary>Passes calls from other clusters to the streams of the silo that holds the links, which is this silo or one more call away.</summary>
[StatelessWorker, Reentrant]
internal sealed class PeerGatewayGrain(StoreEngine engine, ISiloCluster cluster, SiloServiceClient silos, GatewayStreams streams) : Grain, IPeerGatewayGrain
{
    // Null if this silo is the holder or no holder is known. Without a holder, the call is declined here and the caller retries.
    private ISiloPost? OtherHolder => engine.Switch?.Holder is { } holder && holder != cluster.Self ? silos.Of(holder) : null;

    public ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk) =>
        OtherHolder?.OpenAsync(stream, from, to, isBulk) ?? new(streams.TryAccept(stream, from, to, isBulk ? LinkClass.Bulk : LinkClass.Control));

    public ValueTask<bool> OpenBlocksAsync(StreamId stream, string from, string to) =>
        OtherHolder?.OpenBlocksAsync(stream, from, to) ?? new(streams.TryAccept(stream, from, to, LinkClass.Blocks));

    public ValueTask<bool> SendAsync(StreamBatch batch) => OtherHolder?.SendAsync(batch) ?? streams.ReceiveAsync(batch);

    // The sender learns of a lost stream from its next acknowledged batch.
    public async ValueTask PostAsync(StreamBatch batch) => await SendAsync(batch);

    public ValueTask AbortAsync(StreamId stream, string from)
    {
        if (OtherHolder is { } holder)
        {
            return holder.AbortAsync(stream, from);
        }

        streams.Break(stream, from);
        return ValueTask.CompletedTask;
    }

    // Every silo knows the topology, so this call is not forwarded.
    public ValueTask<byte[]> GetRosterAsync() => new(engine.Uplink is { } uplink
        ? Roster.Of(uplink.Formed.IsCompletedSuccessfully ? uplink.StoreId : StoreId.None, uplink.Topology, uplink.Local.Id).Encode()
        : []);

    // Settings may list several gateways under a datacenter's name. With local disks, the links of that name end in the founding silo.
    public ValueTask<bool> HoldsLinksAsync() =>
        new(engine.Switch is { } shared ? shared.Holder == cluster.Self : engine.Uplink?.Local is { } local && local.Id == local.Datacenter);
}
