using System.Collections.Immutable;

namespace OrleansStore.Indexes;

/// <summary>The state of an index. The values are stored.</summary>
internal enum IndexPhase : byte
{
    /// <summary>Writes maintain the index, but it still lacks older documents.</summary>
    Building = 1,

    Ready = 2,

    /// <summary>The build found duplicates or unusable values. Queries are refused, and so are new duplicates, but no other writes.</summary>
    Failed = 3,

    Dropped = 4,

    /// <summary>A build that no query can use any more. Writes maintain it until every bucket knows that. Callers never see this state.</summary>
    Retiring = 5,

    /// <summary>A build whose records are being deleted. Callers never see this state.</summary>
    Purging = 6,
}

/// <summary>A document that does not agree with an index.</summary>
/// <param name="Id">Its id. The stored state has the part of its key after <c>NAME/@doc/</c> instead.</param>
/// <param name="Message">A sentence that contains no values of the document.</param>
internal sealed record DocumentProblem(string Id, string Message);

/// <summary>An index and its state. The problems are empty unless it has failed and the caller may list the documents.</summary>
internal sealed record IndexInfo(IndexDefinition Definition, IndexPhase Phase, ImmutableArray<DocumentProblem> Problems);

/// <summary>The state of a collection.</summary>
/// <param name="Name">The name.</param>
/// <param name="Version">Rises with every change of the schema or of a state. A guard on <see cref="CompareField.Schema"/> compares it.</param>
/// <param name="MinVersion">The lowest version of a document that writes may have.</param>
/// <param name="Indexes">All indexes, including the dropped ones.</param>
internal sealed record CollectionStatus(string Name, ulong Version, int MinVersion, ImmutableArray<IndexInfo> Indexes)
{
    /// <summary>
    /// Whether a program should wait before it uses the collection: not all buckets enforce its schema yet, a small collection is being indexed, or an index
    /// that was usable is being replaced by its adoption or by new rules.
    /// </summary>
    public bool IsPreparing { get; init; }

    /// <summary>Whether no work is left: every index is ready or has failed in all buckets, and dropped ones have no records.</summary>
    public bool IsSettled { get; init; }

    /// <summary>The documents that the running build has visited, and all documents; zero if there is no build or it has not reported yet.</summary>
    public (long Visited, long Total) Progress { get; init; }

    /// <summary>Why the work on the indexes is not making progress; null if it is, or if there is none.</summary>
    public string? Stall { get; init; }

    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: there is no such index.</exception>
    public IndexInfo Require(string index) => Indexes.FirstOrDefault(each => each.Definition.Name == index)
        ?? throw CollectionSchema.NoSuchIndex(Name, Indexes.Select(static each => each.Definition));
}

/// <summary>A page of collections in the order of their names.</summary>
/// <param name="Collections">The collections.</param>
/// <param name="Next">The name at which the next page starts; null at the end.</param>
internal sealed record CollectionPage(ImmutableArray<CollectionStatus> Collections, string? Next);
