using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Placement;

namespace OrleansStore.Grains.Buckets;

/// <summary>One bucket of this datacenter. Its activation allows the replica to be in this silo's memory, and its deactivation closes the replica.</summary>
/// <remarks>
/// Orleans' idle collection is disabled for this grain, because it counts only grain calls, whereas a replica is kept busy by its peers. The grain is
/// deactivated after the replica has slept for a while.
/// </remarks>
[Reentrant, BucketPlacement, CollectionAgeLimit(AlwaysActive = true)]
internal sealed class BucketGrain(BucketActivations activations, ILocalSiloDetails silo) : Grain, IBucketGrain
{
    private BucketActivation? _activation;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (!BucketId.TryUnpack((ulong)this.GetPrimaryKeyLong(), out var bucket))
        {
            throw new ArgumentException($"The key {this.GetPrimaryKeyLong():x} is no bucket.");
        }

        _activation = activations.Admit(bucket, GrainContext);
        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_activation is { } activation)
        {
            await activations.DismissAsync(activation, cancellationToken);
        }
    }

    public ValueTask WakeAsync()
    {
        activations.Wake(_activation!.Bucket);
        return ValueTask.CompletedTask;
    }

    public ValueTask<string> LocateAsync() => new(silo.SiloAddress.ToParsableString());
}
