using System.Globalization;

namespace OrleansStore;

/// <summary>The id that precedes every key in logs, in snapshots and on the wire. Keys of different namespaces never collide.</summary>
/// <param name="Value">The raw number.</param>
public readonly record struct NamespaceId(uint Value)
{
    /// <summary>The namespace that is used if the caller specifies none.</summary>
    public static readonly NamespaceId Default;

    /// <summary>The namespace of the store's own records: locks, leases, intents, files.</summary>
    public static readonly NamespaceId System = new(1);

    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
