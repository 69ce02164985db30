using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Silos;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>
/// Routes calls from other clusters to the streams of the silo that holds the links, regardless of which silo received them. Safe for concurrent use.
/// </summary>
internal sealed class LinkEntrance(StoreEngine engine, ISiloCluster cluster, SiloPosts posts, GatewayStreams streams)
{
    // Null if this silo is the holder or no holder is known. Without a holder, the call is declined here and the caller retries.
    private ISiloPost? Elsewhere => engine.Switch?.Holder is { } holder && holder != cluster.Self ? posts.Of(holder) : null;

    /// <summary>As <see cref="IPeerGatewayGrain.OpenAsync"/>.</summary>
    public ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk) =>
        Elsewhere is { } post
            ? post.OpenAsync(stream, from, to, isBulk)
            : new(streams.TryAccept(stream, from, to, isBulk ? LinkClass.Bulk : LinkClass.Control));

    /// <summary>As <see cref="IPeerGatewayGrain.GetRosterAsync"/>. Every silo knows the topology, so the call is not passed on.</summary>
    public byte[] EncodeRoster() => engine.Uplink is { } uplink
        ? Roster.Of(uplink.Formed.IsCompletedSuccessfully ? uplink.StoreId : StoreId.None, uplink.Topology, uplink.Local.Id).Encode()
        : [];

    /// <summary>As <see cref="IPeerGatewayGrain.SendAsync"/>.</summary>
    public ValueTask<bool> SendAsync(StreamBatch batch) => Elsewhere is { } post ? post.SendAsync(batch) : streams.ReceiveAsync(batch);

    /// <summary>As <see cref="IPeerGatewayGrain.AbortAsync"/>.</summary>
    public ValueTask AbortAsync(StreamId stream, string from)
    {
        if (Elsewhere is { } post)
        {
            return post.AbortAsync(stream, from);
        }

        streams.Break(stream, from);
        return ValueTask.CompletedTask;
    }
}
