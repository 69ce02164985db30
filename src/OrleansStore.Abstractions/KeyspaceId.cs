using System.Globalization;

namespace OrleansStore;

/// <summary>The number of a keyspace. A store never reuses a number, even after the keyspace is deleted.</summary>
/// <param name="Value">The raw number, at most <see cref="MaxValue"/>.</param>
public readonly record struct KeyspaceId(uint Value)
{
    /// <summary>The largest number: it has 23 bits in a packed <see cref="BucketId"/>.</summary>
    public const uint MaxValue = (1U << 23) - 1;

    /// <summary>The keyspace that every store has from the beginning.</summary>
    public static readonly KeyspaceId Default;

    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
