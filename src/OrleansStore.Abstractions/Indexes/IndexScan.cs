using System.Collections.Immutable;
using System.Text.Json;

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

/// <summary>Accepts the documents in which a member has a value in one of the ranges. Safe for concurrent use.</summary>
internal sealed record ValueFilter(IndexMember Member, ImmutableArray<ValueRange> Ranges)
{
    private readonly IndexRows _rows = new([Member]);

    public bool Accepts(JsonElement document)
    {
        var isFound = false;
        _ = _rows.Visit(document, row => !(isFound = ValueCodec.TryEncode(row[0], Member.Kind, Member.IgnoresCase) is { } value && Contains([.. value, 0])));
        return isFound;
    }

    /// <summary>Returns an index of the member, which is how a filter is validated and sent.</summary>
    public IndexDefinition ToDefinition() => new("where", [Member], IsUnique: false, IgnoresCase: false);

    private bool Contains(byte[] value) => Ranges.Any(range => range.Contains(value));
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
}
