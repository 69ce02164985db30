using System.Collections.Immutable;
using Orleans.Runtime.Services;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Disks;

/// <summary>Opens byte streams to the <see cref="DiskService"/> of other silos. Safe for concurrent use.</summary>
internal sealed class DiskServiceClient(IServiceProvider services, ILocalSiloDetails local, StoreSilos silos)
    : GrainServiceClient<IDiskService>(services), ISiloDialer
{
    private readonly SiloName _self = StoreSilos.NameOf(local.SiloAddress);
    private readonly CryptographicRandomSource _random = new();

    /// <summary>The streams between this silo and the others, whichever side opened them.</summary>
    public GatewayStreams Streams { get; } = new();

    public ImmutableArray<SiloName> Others => silos.Current.Remove(_self);

    public async Task<IPeerConnection> DialAsync(SiloName silo, CancellationToken cancellationToken)
    {
        var stream = await CreateStreamAsync(new StreamId(new UInt128(_random.NextUInt64(), _random.NextUInt64())), silo);
        try
        {
            return await Of(silo).OpenAsync(stream.Id, _self.Text).AsTask().WaitAsync(cancellationToken)
                ? stream
                : throw new IOException("its store is not running");
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            await stream.DisposeAsync();
            throw new IOException(reason.Message, reason);
        }
    }

    /// <summary>Creates and registers this silo's end of a stream.</summary>
    public async ValueTask<GatewayStream> CreateStreamAsync(StreamId id, SiloName other)
    {
        var stream = new GatewayStream(id, _self.Text, new Carrier(other.Text, Of(other)), Streams, isForBlocks: true);
        Streams.Add(stream);
        await stream.OpenAsync(CancellationToken.None);
        return stream;
    }

    /// <summary>Returns a reference to a silo's service, whether or not the silo is still running.</summary>
    public IDiskService Of(SiloName silo) => GetGrainService(SiloAddress.FromParsableString(silo.Text));

    private sealed class Carrier(string remote, IDiskService service) : IStreamCarrier
    {
        public string Remote => remote;

        public ValueTask<bool> SendAsync(StreamBatch batch) => service.SendAsync(batch);

        public void Abort(StreamId stream, string from)
        {
            try
            {
                _ = service.AbortAsync(stream, from).AsTask();
            }
            catch (Exception reason) when (RemoteGateway.IsFailure(reason))
            {
                // The other silo closes a stream that stays silent.
            }
        }
    }
}
