using System.Diagnostics.CodeAnalysis;
using Orleans.Placement;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Keepers;

/// <summary>Collects the trash and repairs the blocks of one bucket, for as long as the bucket's grain in the same silo is its leader.</summary>
/// <remarks>
/// Only the leader's silo calls the grain, so local placement puts it beside the <c>BucketGrain</c>. The keeper runs in the grain's turns, and each ends with
/// the other. A duplicate activation only wastes work, because every step of a keeper compares a revision.
/// </remarks>
[PreferLocalPlacement, Immovable, CollectionAgeLimit(AlwaysActive = true)]
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and the keeper may outlast a deactivation that is cut short.")]
internal sealed class KeeperGrain(StoreEngine engine, ClusterClientGate clients) : Grain, IKeeperGrain, IIncomingGrainCallFilter
{
    private readonly CancellationTokenSource _deactivating = new();
    private Task? _keeping;

    public Task StartAsync()
    {
        _keeping ??= KeepAsync();
        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        await _deactivating.CancelAsync();
        await (_keeping ?? Task.CompletedTask).WaitAsync(cancellationToken);
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (!ClusterClientGate.IsFromClusterClient(context))
        {
            return context.Invoke();
        }

        // Orleans activates the grain before the filter runs, and never collects it.
        if (_keeping is null)
        {
            DeactivateOnIdle();
        }

        return clients.Refuse(context, "Only the silos of the cluster may call a keeper grain.");
    }

    private async Task KeepAsync()
    {
        if (BucketId.TryUnpack((ulong)this.GetPrimaryKeyLong(out _), out var bucket)
            && engine.Files?.Keeping.Keepers.TryRun(bucket, _deactivating.Token) is { } keeper)
        {
            await keeper;
        }

        DeactivateOnIdle();
    }
}
