using System.Collections.Immutable;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Where a copy lies, and whether it is damaged.</summary>
internal readonly record struct CopyPlace(DatacenterId Datacenter, DiskId Disk, bool IsDamaged = false)
{
    public static CopyPlace Of(BlockCopy copy) => new(copy.Datacenter, copy.Disk, copy.IsDamaged);
}

/// <summary>The places of a block's copies. Blocks with equal sets need the same move, so keepers decide once for each set.</summary>
internal sealed class CopySet(IEnumerable<CopyPlace> places) : IEquatable<CopySet>
{
    /// <summary>The places in the order of their disks. A disk can appear twice.</summary>
    public ImmutableArray<CopyPlace> Places { get; } = [.. places.OrderBy(static place => (place.Disk.Value, place.IsDamaged))];

    public static CopySet Of(BlockRecord block) => new(block.Copies.Select(CopyPlace.Of));

    public bool Equals(CopySet? other) => other is not null && Places.AsSpan().SequenceEqual(other.Places.AsSpan());

    public override bool Equals(object? obj) => Equals(obj as CopySet);

    public override int GetHashCode() => Places.Aggregate(0, static (hash, place) => unchecked((hash * 31) + place.GetHashCode()));

    public override string ToString() => string.Join(", ", Places.Select(static place => $"{place.Disk}{(place.IsDamaged ? " (damaged)" : "")}"));
}
