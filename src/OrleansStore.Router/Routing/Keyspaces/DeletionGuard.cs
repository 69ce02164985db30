using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Keeps the deletion of a keyspace from destroying files under object lock.</summary>
internal static class DeletionGuard
{
    /// <summary>Returns the topology if the keyspace may be deleted in it.</summary>
    /// <exception cref="StoreException">The keyspace has object lock, and the caller has not asked to destroy such files.</exception>
    public static Topology RequireDeletable(this Topology topology, string keyspace, bool destroysLockedFiles) =>
        destroysLockedFiles || !topology.HasLockedFiles(keyspace) ? topology : throw new StoreException(
            ErrorCode.PreconditionFailed,
            $"The keyspace {keyspace} has S3 buckets with object lock. An administrator can delete it with --destroy-locked-files. Nothing was deleted.");
}
