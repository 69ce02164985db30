using System.Globalization;

namespace OrleansStore.Files.Copies;

/// <summary>The random id of a block. The checksum of every frame covers it, so the frames of two blocks cannot be mistaken for each other.</summary>
internal readonly record struct BlockId(ulong Value)
{
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
