namespace OrleansStore.Indexes;

/// <summary>The limits of collections and queries. Replicas enforce most of them, so they change only with a feature level.</summary>
internal static class IndexLimits
{
    /// <summary>The longest name of a collection, with the namespace of its client.</summary>
    public const int MaxCollectionBytes = 768;

    public const int MaxIdBytes = 256;
    public const int MaxDepth = 64;
    public const int MaxIndexes = 16;

    /// <summary>The most indexes of a collection, including the dropped ones.</summary>
    public const int MaxIndexNames = 256;

    public const int MaxIndexNameLength = 64;
    public const int MaxMembers = 4;

    /// <summary>The longest definition of an index as JSON.</summary>
    public const int MaxDefinitionBytes = 4096;

    /// <summary>The values of an entry are sorted exactly up to this total size.</summary>
    public const int MaxValueBytes = 400;

    /// <summary>The most entries of one document in one index.</summary>
    public const int MaxEntries = 200;

    /// <summary>The same, counting repeated values.</summary>
    public const int MaxRows = 1000;

    /// <summary>The most entries that one write adds in one bucket.</summary>
    public const int MaxAddedEntries = 10_000;

    /// <summary>The most entries that one write removes in one bucket, unless it changes at most <see cref="FewDocuments"/>.</summary>
    public const int MaxRemovedEntries = 50_000;

    /// <summary>A write may remove this many documents, however many entries they have.</summary>
    public const int FewDocuments = 16;

    /// <summary>The work, in bytes of entries, after which an expiry, the end of a lease or a deletion by prefix continues in the next command.</summary>
    public const int MaxStepWork = 1024 * 1024;

    /// <summary>The most unique values that one write gains in one bucket.</summary>
    public const int MaxGainedValues = 512;

    public const int MaxProblems = 20;

    /// <summary>The most documents with one value that a failed unique index keeps track of. It bounds the size of a claim.</summary>
    public const int MaxHolders = 32;
    public const int MaxAlternatives = 32;
    public const int MaxFilters = 8;

    /// <summary>A bucket ends a page after it has examined this many entries.</summary>
    public const int MaxExaminedEntries = 10_000;

    /// <summary>The indexes of a collection with fewer documents are built before it is opened.</summary>
    public const int SmallCollection = 100;
}
