using OrleansStore.Files.Contents;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Names;

/// <summary>Lets a write check the marker of its directory at a nearby replica, and lets a deletion wait until no such check can find the marker.</summary>
/// <remarks>The check sees every deletion that was committed a second before it began. So it sees every deletion that has waited that long.</remarks>
internal static class RecentMarkers
{
    private static readonly TimeSpan MaxStaleness = TimeSpan.FromSeconds(1);

    // The margin covers clocks whose rates differ by the 10 % that leases tolerate.
    private static readonly TimeSpan DeletionWait = MaxStaleness * 1.25;

    /// <summary>Returns true if the marker existed a moment ago. After false, the caller must read it linearizably.</summary>
    public static async ValueTask<bool> TryFindAsync(FileScope scope, StoreKey marker, CancellationToken cancellationToken)
    {
        var client = scope.Router.Environment.Client;
        if (!HasSeveralDatacenters(scope) || !scope.Router.Map.Topology.Silos.Any(silo => client.IsDistant(silo.Id)))
        {
            return false;
        }

        var records = new FileRecords(scope.Router, scope.Records.Context with { MaxStaleness = MaxStaleness });
        return await records.GetAsync(marker, ReadConsistency.Bounded, cancellationToken) is not null;
    }

    /// <summary>Waits until <see cref="TryFindAsync"/> sees all deletions that were committed before this call, in every datacenter.</summary>
    /// <remarks>It ignores the level and the round trips, because another silo may have a different view of them.</remarks>
    public static Task AwaitExpiryAsync(FileScope scope, CancellationToken cancellationToken) =>
        HasSeveralDatacenters(scope) ? Task.Delay(DeletionWait, scope.Router.Time, cancellationToken) : Task.CompletedTask;

    private static bool HasSeveralDatacenters(FileScope scope) => scope.Router.Map.Topology.Datacenters.Length > 1;
}
