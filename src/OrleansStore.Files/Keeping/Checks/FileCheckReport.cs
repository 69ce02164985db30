using System.Collections.Immutable;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>What is wrong with a content.</summary>
internal enum FileFaultKind
{
    /// <summary>Some bytes are damaged or lost in every copy.</summary>
    Damaged = 1,

    /// <summary>Some bytes cannot be read now, because the disks that may have them intact do not answer.</summary>
    Unreachable = 2,

    /// <summary>The file lacks block records. This and the following kinds are bugs of the store.</summary>
    MissingBlocks = 3,

    /// <summary>Another name, upload or trash entry owns the same content.</summary>
    TwoOwners = 4,

    /// <summary>Block records belong to a content that has no owner.</summary>
    NoOwner = 5,
}

/// <summary>A fault that a check has found.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Content">The content.</param>
/// <param name="Path">The path of the file or the upload; null if the content has none.</param>
/// <param name="Owner"><c>file</c>, <c>upload</c> or <c>trash</c>; null if the content has no owner.</param>
/// <param name="Version">The revision of an old version of the file; null for any other owner.</param>
internal sealed record FileFault(FileFaultKind Kind, ContentId Content, string? Path, string? Owner, Revision? Version = null);

/// <summary>The progress or the result of a check of one keyspace.</summary>
/// <param name="Id">Identifies the check in its process.</param>
internal sealed record FileCheckReport(ulong Id)
{
    /// <summary>The most faults that are listed.</summary>
    public const int MaxFaults = 1000;

    public bool IsDone { get; init; }

    public long Files { get; init; }

    public long Blocks { get; init; }

    /// <summary>The number of readable blocks with fewer intact copies within reach than the keyspace asks for.</summary>
    public long DegradedBlocks { get; init; }

    /// <summary>The number of faults, of which <see cref="Faults"/> has the first.</summary>
    public long FaultCount { get; init; }

    public ImmutableArray<FileFault> Faults { get; init; } = [];
}
