namespace OrleansStore.Grains.Abstractions;

/// <summary>The consistency requirements of a read.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.terms")]
public sealed class ReadTerms
{
    /// <summary>The consistency level.</summary>
    [Id(0)]
    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    /// <summary>The position that the caller has already seen, as the text of a <see cref="StorePosition"/>, or null for none.</summary>
    [Id(1)]
    public string? After { get; init; }

    /// <summary>The maximum staleness of a bounded read.</summary>
    [Id(2)]
    public TimeSpan MaxStaleness { get; init; }

    /// <summary>Whether the caller will validate the record, so that a store with distant datacenters may return that of the nearest replica.</summary>
    [Id(3)]
    internal bool PrefersNearby { get; init; }
}
