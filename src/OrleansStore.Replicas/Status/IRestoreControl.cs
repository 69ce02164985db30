using OrleansStore.Placement;

namespace OrleansStore.Service.Status;

/// <summary>The changes of the topology that a restore makes. Each completes when a majority of the datacenters has adopted it.</summary>
internal interface IRestoreControl
{
    /// <summary>Checks that all keyspaces could be created once those with the same names are deleted. It changes nothing.</summary>
    /// <exception cref="StoreException">A policy names an unknown datacenter, or a limit would be exceeded.</exception>
    void Check(IReadOnlyList<KeyspaceWish> keyspaces);

    /// <summary>Creates a keyspace and marks it in the same epoch, or marks the default one. If it already has that mark, nothing changes.</summary>
    /// <param name="keyspace">The keyspace.</param>
    /// <param name="backup">The id of the backup.</param>
    /// <param name="source">The name of the keyspace in the backup.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreException">The keyspace exists without that mark, or too few datacenters answered.</exception>
    Task<RestoreMark> MarkAsync(KeyspaceWish keyspace, string backup, string source, CancellationToken cancellationToken);

    /// <summary>Marks an existing keyspace whose data are to be replaced. The mark of another restore is overwritten.</summary>
    /// <exception cref="StoreException">The keyspace does not exist, or too few datacenters answered.</exception>
    Task<RestoreMark> MarkReplacedAsync(string keyspace, string backup, string source, CancellationToken cancellationToken);

    /// <summary>Removes a marked keyspace, and creates an empty marked one with its name in the same epoch.</summary>
    /// <param name="former">The mark of the keyspace to remove.</param>
    /// <param name="keyspace">The new keyspace.</param>
    /// <param name="backup">The id of the backup.</param>
    /// <param name="source">The name of the keyspace in the backup.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreException">The mark is gone, the keyspace has object lock, or too few datacenters answered.</exception>
    Task<RestoreMark> ReplaceAsync(RestoreMark former, KeyspaceWish keyspace, string backup, string source, CancellationToken cancellationToken);

    /// <summary>Removes marks in one epoch, so that their keyspaces open together.</summary>
    /// <exception cref="StoreException">A keyspace was deleted, or too few datacenters answered.</exception>
    Task OpenAsync(IReadOnlyList<RestoreMark> marks, CancellationToken cancellationToken);
}
