using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>Passes calls from other clusters to the silo that holds the links, which is this silo or one more call away.</summary>
[StatelessWorker, Reentrant]
internal sealed class PeerGatewayGrain(LinkEntrance entrance) : Grain, IPeerGatewayGrain
{
    public ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk) => entrance.OpenAsync(stream, from, to, isBulk);

    public ValueTask<bool> SendAsync(StreamBatch batch) => entrance.SendAsync(batch);

    public ValueTask AbortAsync(StreamId stream, string from) => entrance.AbortAsync(stream, from);

    public ValueTask<byte[]> GetRosterAsync() => new(entrance.EncodeRoster());
}
