namespace OrleansStore.TestKit.Invariants;

/// <summary>One change of one record in the change history.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Key">The key.</param>
/// <param name="After">A value that uniquely identifies the record after the change, or 0 if the record was removed.</param>
/// <param name="Before">The same for the record before the change: 0 if there was none, null if the history does not contain it.</param>
public readonly record struct PastChange(Revision Revision, StoreKey Key, ulong After, ulong? Before);
