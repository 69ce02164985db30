namespace OrleansStore.Documents;

/// <summary>Whether an index can be used.</summary>
public enum IndexState
{
    /// <summary>Writes maintain the index, but it still lacks older documents. Queries throw.</summary>
    Building = 1,

    /// <summary>The index has all documents.</summary>
    Ready = 2,

    /// <summary>The build found duplicates or unusable values. Queries throw, and a unique index still refuses new duplicates.</summary>
    Failed = 3,

    /// <summary>The index was dropped. Its name stays reserved, so that an older instance does not create it again.</summary>
    Dropped = 4,
}
