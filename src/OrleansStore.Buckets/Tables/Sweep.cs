namespace OrleansStore.Buckets.Tables;

/// <summary>A rule that is in force for the stored items of one tree, until a flush writes its effect. It works like a range tombstone.</summary>
/// <remarks>It needs no revision: an item that is put later reaches the tables only with a flush that also ends the sweep.</remarks>
internal sealed class Sweep<TKey>(ISweepRule rule)
    where TKey : struct, IStoredKey
{
    public ISweepRule Rule => rule;

    /// <summary>The lowest key that it affects; empty if there is none.</summary>
    public byte[] First { get; private set; } = [];

    /// <summary>The highest key that it affects.</summary>
    public byte[] Last { get; private set; } = [];

    public int Removed { get; private set; }

    /// <summary>An estimate of what a flush writes for it.</summary>
    public long Bytes { get; private set; }

    public byte[]? Apply(byte[] item) => rule.Apply(item) is { } result && TKey.Includes(result) ? result : null;

    /// <summary>Counts an item and what the rule makes of it, before the sweep is put in force.</summary>
    public void Count(byte[] item, byte[]? result)
    {
        var key = TKey.Of(item);
        First = First.Length == 0 || key.SequenceCompareTo(First) < 0 ? key.ToArray() : First;
        Last = key.SequenceCompareTo(Last) > 0 ? key.ToArray() : Last;
        Removed += result is not null && TKey.Includes(result) ? 0 : 1;
        Bytes += result is null || TKey.IsIndex ? key.Length : result.Length;
    }
}
