namespace OrleansStore.Buckets.Records;

/// <summary>The write that advances the revision of a bucket to the Unix time in microseconds, so that a restore never repeats a revision.</summary>
/// <remarks>
/// No bucket makes a million revisions a second, so the result is above every revision that any store has made before, and it stays below 2^53.
/// The write puts a system record, so the history has an event at the new revision and watches continue across the gap.
/// Below feature level 3 it is an ordinary put.
/// </remarks>
internal static class RevisionAdvance
{
    // A bucket that counts from 1 does not reach this number, and the clock passed it in January 1970.
    private const ulong Lowest = 1UL << 40;

    private static readonly StoreKey Key = new(NamespaceId.System, "advanced"u8.ToArray());

    public static Transaction Write { get; } = Transaction.Of(Operation.Put(Key, ReadOnlyMemory<byte>.Empty));

    public static bool IsAdvance(StoreKey key) => key == Key;

    /// <summary>Whether a revision comes from a bucket that has been advanced.</summary>
    public static bool IsAdvanced(Revision revision) => revision.Value >= Lowest;

    /// <summary>Returns the revision of the write.</summary>
    /// <param name="next">The revision that an ordinary write would get.</param>
    /// <param name="appliedTime">The time of the bucket.</param>
    public static Revision Choose(Revision next, WallTime appliedTime) => new(Math.Max(next.Value, (ulong)appliedTime.UnixMilliseconds * 1000));
}
