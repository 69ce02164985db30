using System.Collections.Immutable;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Buckets;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Silos;

/// <summary>Connects the datacenter to the silos of its Orleans cluster that run the store.</summary>
internal sealed class SiloCluster(ILocalSiloDetails self, StoreSilos silos, SiloServiceClient services, BucketGrains grains) : ISiloCluster
{
    public SiloName Self { get; } = StoreSilos.NameOf(self.SiloAddress);

    public ImmutableArray<SiloName> Members => silos.Current;

    public bool IsHere(BucketId bucket) => grains.IsHere(bucket);

    public async ValueTask<SiloName?> LocateAsync(BucketId bucket) => await grains.LocateAsync(bucket) is { } silo ? new SiloName(silo) : null;

    public async ValueTask<ImmutableArray<BucketId>> DeliverAsync(SiloName to, ReadOnlyMemory<byte> batch)
    {
        try
        {
            var misplaced = await services.Of(to).DeliverAsync(Self.Text, batch.ToArray())
                ?? throw new IOException($"Silo {to} has not started its store yet.");
            return [.. misplaced.Select(static packed =>
                BucketId.TryUnpack(packed, out var bucket) ? bucket : throw new IOException("Another silo returned an invalid bucket id."))];
        }
        catch (Exception reason) when (BucketGrains.IsFailedCall(reason))
        {
            throw new IOException($"Silo {to} could not be reached: {reason.Message}", reason);
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>> AskAsync(SiloName silo)
    {
        try
        {
            return await services.Of(silo).ReportAsync() ?? throw new IOException($"Silo {silo} has not started its store yet.");
        }
        catch (Exception reason) when (BucketGrains.IsFailedCall(reason))
        {
            throw new IOException($"Silo {silo} could not be reached: {reason.Message}", reason);
        }
    }

    public ValueTask<ReadOnlyMemory<byte>> ChangeDatacenterAsync(SiloName silo, DatacenterChange change) =>
        ChangeAsync(silo, service => service.ChangeDatacenterAsync(
            (int)change.Kind, change.Name, change.Address, change.InsteadOf, change.Weight, change.Region));

    public ValueTask<ReadOnlyMemory<byte>> ProposeTopologyAsync(SiloName silo, byte[] topology) =>
        ChangeAsync(silo, service => service.ProposeTopologyAsync(topology));

    private async ValueTask<ReadOnlyMemory<byte>> ChangeAsync(
        SiloName silo, Func<ISiloPost, ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)>> change)
    {
        try
        {
            var (topology, code, message, isTransient) = await change(services.Of(silo));
            return topology ?? throw new StoreException((ErrorCode)code, message, isTransient: isTransient);
        }
        catch (Exception reason) when (reason is not StoreException && BucketGrains.IsFailedCall(reason))
        {
            throw new StoreException(
                ErrorCode.OutcomeUnknown,
                $"Silo {silo}, which holds the links, did not answer. Check the topology, and repeat the change if it is missing.",
                isTransient: true,
                reason);
        }
    }
}
