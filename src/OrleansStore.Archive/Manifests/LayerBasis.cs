namespace OrleansStore.Archive.Manifests;

/// <summary>Describes a bucket of a backup to the next run, which adds the changes since as a layer. A restore does not need it.</summary>
/// <param name="Revision">The revision at the cut, before the backup committed any prepared transaction.</param>
/// <param name="CopiedAt">The cut of the whole copy.</param>
internal sealed record LayerBasis(ulong Revision, DateTimeOffset CopiedAt)
{
    /// <summary>The keys that those commits changed; null for none. The real commit of a file's version creates another key, which has its revision.</summary>
    public IReadOnlyList<SavedKey>? PreparedKeys { get; init; }

    /// <summary>Whether blocks were left out. A later change of a file may need them.</summary>
    public bool LacksBlocks { get; init; }

    /// <summary>Whether the bucket may have records that belong to a lease in the store.</summary>
    public bool HasLeasedRecords { get; init; }

    /// <summary>Whether this run copied the bucket whole because its history was too short.</summary>
    public bool FollowsGap { get; init; }
}

/// <summary>A key in a manifest.</summary>
internal sealed record SavedKey(uint Namespace, ReadOnlyMemory<byte> Bytes)
{
    public bool IsValid() => Bytes.Length > 0 && Bytes.Length <= new NamespaceId(Namespace).MaxKeyBytes;

    public StoreKey ToKey() => new(new NamespaceId(Namespace), Bytes);
}
