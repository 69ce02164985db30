namespace OrleansStore.Placement;

/// <summary>Marks a keyspace as being restored. It serves no callers until the mark is removed.</summary>
/// <param name="Keyspace">The keyspace, which may be the default one.</param>
/// <param name="Epoch">The epoch that added the mark. It identifies the restore in the buckets.</param>
/// <param name="Backup">The id of the backup, in ASCII.</param>
/// <param name="Source">The name of the keyspace in the backup.</param>
internal sealed record RestoreMark(KeyspaceId Keyspace, Epoch Epoch, string Backup, string Source)
{
    /// <summary>Whether the keyspace may still have the former data that the restore replaces.</summary>
    public bool Replaces { get; init; }
}
