using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Silos;

/// <summary>Connects the datacenter to the silos of its Orleans cluster that run the store.</summary>
internal sealed partial class SiloCluster(
    ILocalSiloDetails self, StoreSilos silos, IGrainFactory grains, SiloPosts posts, BucketActivations activations, ILogger<SiloCluster> logger) : ISiloCluster
{
    public SiloName Self { get; } = StoreSilos.NameOf(self.SiloAddress);

    public ImmutableArray<SiloName> Members => silos.Current;

    public bool IsHere(BucketId bucket) => activations.IsHere(bucket);

    public async ValueTask<SiloName?> LocateAsync(BucketId bucket)
    {
        try
        {
            return new SiloName(await grains.GetGrain<IBucketGrain>((long)bucket.Packed).LocateAsync());
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            // The cluster membership is changing, or this silo is stopping. The next input for the bucket tries again.
            LogNotLocated(reason, bucket);
            return null;
        }
    }

    public async ValueTask<ImmutableArray<BucketId>> DeliverAsync(SiloName to, ReadOnlyMemory<byte> batch)
    {
        try
        {
            var misplaced = await posts.Of(to).DeliverAsync(Self.Text, batch.ToArray()) ?? throw new IOException($"Silo {to} has not started its store yet.");
            return [.. misplaced.Select(static packed =>
                BucketId.TryUnpack(packed, out var bucket) ? bucket : throw new IOException("A silo names what is no bucket."))];
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            throw new IOException($"Silo {to} was not reached: {reason.Message}", reason);
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>> AskAsync(SiloName silo)
    {
        try
        {
            return await posts.Of(silo).ReportAsync() ?? throw new IOException($"Silo {silo} has not started its store yet.");
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            throw new IOException($"Silo {silo} was not reached: {reason.Message}", reason);
        }
    }

    public ValueTask<ReadOnlyMemory<byte>> ChangeDatacenterAsync(SiloName silo, DatacenterChange change) =>
        ChangeAsync(silo, post => post.ChangeDatacenterAsync((int)change.Kind, change.Name, change.Address, change.InsteadOf, change.Weight, change.Region));

    public ValueTask<ReadOnlyMemory<byte>> ProposeTopologyAsync(SiloName silo, byte[] topology) =>
        ChangeAsync(silo, post => post.ProposeTopologyAsync(topology));

    private async ValueTask<ReadOnlyMemory<byte>> ChangeAsync(
        SiloName silo, Func<ISiloPost, ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)>> change)
    {
        try
        {
            var (topology, code, message, isTransient) = await change(posts.Of(silo));
            return topology ?? throw new StoreException((ErrorCode)code, message, isTransient: isTransient);
        }
        catch (Exception reason) when (reason is not StoreException && IsFailure(reason))
        {
            throw new StoreException(
                ErrorCode.OutcomeUnknown, $"Silo {silo}, which holds the links, did not answer: look at the topology, and ask again.", isTransient: true, reason);
        }
    }

    /// <summary>Returns whether an exception indicates a failed call rather than a bug.</summary>
    public static bool IsFailure(Exception reason) =>
        reason is OrleansException or TimeoutException or ObjectDisposedException or InvalidOperationException or OperationCanceledException
        or StoreException;

    [LoggerMessage(1, LogLevel.Debug, "Bucket {Bucket} was not located")]
    private partial void LogNotLocated(Exception reason, BucketId bucket);
}
