using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Restores;

/// <summary>Puts an empty keyspace in the place of a named one. After every step, the name has the former data or the mark of a restore.</summary>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="backup">The name of the backup in marks.</param>
/// <param name="source">The name of the keyspace in the backup.</param>
internal sealed class KeyspaceReplacement(KeyspaceRouter router, string backup, string source)
{
    /// <summary>Returns the change that gives a keyspace exactly the settings of a policy that do not concern its placement.</summary>
    public static KeyspacePolicy ResetOthers(KeyspacePolicy policy) => policy with
    {
        DefaultTimeToLive = policy.DefaultTimeToLive ?? TimeSpan.Zero,
        History = policy.History ?? TimeSpan.Zero,
        HistoryBytes = policy.HistoryBytes ?? 0,
        QuotaBytes = policy.QuotaBytes ?? 0,
        QuotaRequests = policy.QuotaRequests ?? 0,
        QuotaFileBytes = policy.QuotaFileBytes ?? 0,
        InlineBytes = policy.InlineBytes ?? 0,
        Compression = policy.Compression ?? true,
    };

    /// <returns>The mark of the new keyspace.</returns>
    public async Task<RestoreMark> RunAsync(KeyspaceWish wanted, CancellationToken cancellationToken)
    {
        var (name, restores) = (wanted.Name, router.Status.Restores);
        if (router.Directory.Find(name) is not { } former)
        {
            // An operator has begun to delete it.
            await router.Directory.DeleteAsync(name, destroysLockedFiles: false, cancellationToken);
            return await restores.MarkAsync(wanted, backup, source, cancellationToken);
        }

        if (!former.Detacher.ReachesAllBuckets)
        {
            throw new StoreException(
                ErrorCode.Unavailable, $"The keyspace {name} cannot be replaced while one of its buckets has no majority.", isTransient: true);
        }

        var topology = router.Map.Topology;
        var old = topology.FindKeyspace(name);
        var spec = old is null || topology.IsCreatedByRestore(old) ? wanted : WithSettingsOf(KeyspaceStatus.Of(topology, old), wanted);
        var mark = topology.FindRestore(name) ?? await restores.MarkReplacedAsync(name, backup, source, cancellationToken);
        try
        {
            await former.Detacher.PrepareDeletionAsync(cancellationToken);
            return await restores.ReplaceAsync(mark, spec, backup, source, cancellationToken);
        }
        catch (StoreException) when (former.Exists && router.Map.Topology.FindRestore(name) is null)
        {
            // An abort has opened the keyspace, perhaps before its buckets were sealed.
            await former.Detacher.ReattachAsync(cancellationToken);
            throw;
        }
    }

    // The settings of the backup apply only once it is loaded, so that a keyspace whose restore is given up keeps its own.
    private static KeyspaceWish WithSettingsOf(KeyspaceStatus former, KeyspaceWish wanted) => wanted with
    {
        ChangeVersions = _ => former.Versions,
        Policy = wanted.Policy with
        {
            DefaultTimeToLive = former.Policy.DefaultTimeToLive,
            History = former.Policy.History,
            HistoryBytes = former.Policy.HistoryBytes,
            QuotaBytes = former.Policy.QuotaBytes,
            QuotaRequests = former.Policy.QuotaRequests,
            QuotaFileBytes = former.Policy.QuotaFileBytes,
            InlineBytes = former.Policy.InlineBytes,
            Compression = former.Policy.Compression,
        },
    };
}
