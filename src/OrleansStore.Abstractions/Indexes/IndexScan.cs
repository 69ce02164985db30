using System.Collections.Immutable;

namespace OrleansStore.Indexes;

/// <summary>The records that an <see cref="IndexScan"/> returns. The values are part of the wire format.</summary>
internal enum IndexScanKind : byte
{
    /// <summary>The documents that have an entry in the ranges and pass the filters.</summary>
    Documents = 1,

    /// <summary>The claim whose lock key is the prefix of the scan.</summary>
    Claim = 2,

    /// <summary>The documents that lack an entry. Their positions are their keys.</summary>
    Unindexed = 3,

    /// <summary>The entries that their document does not have.</summary>
    Stale = 4,
}

/// <summary>The entries whose values begin with <paramref name="Fixed"/>, and continue with bytes from <paramref name="Start"/> up to the end.</summary>
internal sealed record ValueRange(byte[] Fixed, byte[] Start, byte[] End)
{
    public static ValueRange All { get; } = new([], [], [byte.MaxValue]);

    public bool Contains(ReadOnlySpan<byte> values) =>
        values.StartsWith(Fixed) && values[Fixed.Length..] is var rest && rest.SequenceCompareTo(Start) >= 0 && rest.SequenceCompareTo(End) < 0;
}

/// <summary>Makes a <see cref="ScanRequest"/> of a collection's documents read an index. Immutable.</summary>
/// <remarks>
/// The key of each result is its position: the rest of its entry's key after the fixed values. Pages of several buckets can therefore be merged like those of
/// any scan. A bucket that does not serve the build answers with <see cref="ReadStatus.NotReached"/>.
/// </remarks>
internal sealed record IndexScan(IndexScanKind Kind, ReadOnlyMemory<byte> Collection, UInt128 Build, IndexValues Index)
{
    public ImmutableArray<ValueRange> Ranges { get; init; } = [ValueRange.All];

    public ImmutableArray<ValueFilter> Filters { get; init; } = [];

    /// <summary>The first position, in the order of the scan; empty for its beginning.</summary>
    public ReadOnlyMemory<byte> From { get; init; }

    /// <summary>The version of the documents that the reader writes; 0 if it has stated none.</summary>
    public int ReaderVersion { get; init; }

    /// <summary>Whether the router knows of no <see cref="DocumentVersion.Index"/>. A bucket that has one then does not serve the scan.</summary>
    public bool ExpectsNoVersions { get; init; }

    /// <summary>Whether a document on which a filter cannot decide is returned as a <see cref="DoubtAt"/>. A router of release 0.9 expects none.</summary>
    public bool ReportsDoubts { get; init; }

    /// <summary>Returns the result for a document on which a filter cannot decide. It has no value, which every document has.</summary>
    public static StoreRecord DoubtAt(StoreKey position, int filter, FilterVerdict verdict) => ResultAt(position) with
    {
        Flags = ((uint)filter << 8) | (byte)verdict,
    };

    /// <summary>Returns the index of the filter and its verdict if a result is a <see cref="DoubtAt"/>; otherwise null.</summary>
    public static (int Filter, FilterVerdict Verdict)? DoubtOf(StoreRecord result) =>
        result is { ValueBytes: 0, Flags: not 0 } ? ((int)(result.Flags >> 8), (FilterVerdict)(result.Flags & 0xFF)) : null;

    /// <summary>Returns a result that has only a position.</summary>
    public static StoreRecord ResultAt(StoreKey position) =>
        new() { Key = position, ValueBytes = 0, CreateRevision = new(1), ModifyRevision = new(1), Version = 1 };
}
