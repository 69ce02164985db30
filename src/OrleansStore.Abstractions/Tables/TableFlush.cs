using System.Collections.Immutable;

namespace OrleansStore.Tables;

/// <summary>The changes that lead from one <see cref="ITableSet"/> to the next.</summary>
/// <param name="Basis">The set that they change, which the caller has pinned; null for an empty one.</param>
/// <param name="Changes">The changes in ascending key order. There may be none.</param>
/// <param name="ExpectedBytes">An estimate of the size of the changes.</param>
/// <param name="LiveBytes">An estimate of the keys and values that the new set needs. The rest of its tables is worth merging away.</param>
/// <param name="Floors">
/// Keys of sections whose weights are 0. The entries below such a key in its section are never read from the new set or its successors, so merges drop them.
/// </param>
internal sealed record TableFlush(ITableSet? Basis, IEnumerable<TableChange> Changes, long ExpectedBytes, long LiveBytes, ImmutableArray<byte[]> Floors)
{
    /// <summary>Finds the parts of values to store apart. If it is null, all values stay in their entries.</summary>
    public PartFinder? FindParts { get; init; }
}
