namespace OrleansStore.Buckets.Replicas;

/// <summary>One change in the answer to <see cref="CutQuery.Changes"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">The revision of the change.</param>
/// <param name="Previous">The kind of record that the key had before.</param>
internal readonly record struct ChangedKey(StoreKey Key, Revision Revision, PreviousKind Previous);

/// <summary>The kind of record that a change has replaced. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum PreviousKind : byte
{
    Missing = 1,
    Unowned = 2,
    Owned = 3,
}
