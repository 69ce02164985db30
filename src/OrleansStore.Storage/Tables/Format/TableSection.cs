namespace OrleansStore.Storage.Tables.Format;

/// <summary>The entries of a table whose keys have the same first byte. No block spans two sections.</summary>
/// <param name="FirstKey">The lowest key.</param>
/// <param name="LastKey">The highest key.</param>
/// <param name="Weight">The sum of all weights.</param>
/// <param name="TopIndex">A block with one entry for each <see cref="IndexBlock"/>.</param>
internal sealed record TableSection(byte[] FirstKey, byte[] LastKey, long Weight, byte[] TopIndex)
{
    public byte Id { get; } = FirstKey[0];

    /// <summary>The number of tombstones. It is not stored, so a table from before a restart has only the lower bound that its weight gives.</summary>
    public long Tombstones { get; init; } = Math.Max(0, -Weight);

    public bool StartsAbove(ReadOnlySpan<byte> key) => key.SequenceCompareTo(FirstKey) < 0;

    public bool EndsBelow(ReadOnlySpan<byte> key) => key.SequenceCompareTo(LastKey) > 0;
}
