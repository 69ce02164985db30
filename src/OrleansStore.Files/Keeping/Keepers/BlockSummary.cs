using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>The part of a block record that a keeper counts.</summary>
/// <param name="Key">The key of the record.</param>
/// <param name="Copies">The places of its copies.</param>
/// <param name="Length">The number of file bytes in the block.</param>
/// <param name="Created">The revision that created the record.</param>
internal sealed record BlockSummary(StoreKey Key, CopySet Copies, int Length, Revision Created);
