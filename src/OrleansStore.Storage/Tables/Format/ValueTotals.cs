using System.Collections.Immutable;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>The separated values that a table holds, and those that its entries refer to. A value counts once for each entry that refers to it.</summary>
/// <param name="HeldBytes">The stored size of the values in this table.</param>
/// <param name="HeldUncompressedBytes">Their size without compression.</param>
/// <param name="Sources">The tables that the entries refer to, in ascending order. This table can be one of them.</param>
internal sealed record ValueTotals(long HeldBytes, long HeldUncompressedBytes, ImmutableArray<ValueSource> Sources)
{
    public static ValueTotals None { get; } = new(0, 0, []);

    /// <summary>The length of the values that the entries refer to.</summary>
    public long ReferencedLength { get; } = Sources.Sum(static source => source.Length);
}

/// <summary>The number of a table, and the stored size and the length of those of its values that another table refers to.</summary>
internal readonly record struct ValueSource(ulong Table, long StoredBytes, long Length);
