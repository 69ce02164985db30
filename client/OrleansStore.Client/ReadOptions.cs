namespace OrleansStore.Client;

/// <summary>Options for reading a record. Immutable.</summary>
public sealed record ReadOptions : CallOptions
{
    internal static readonly ReadOptions Default = new();

    /// <summary>The staleness bound of bounded reads that specify none.</summary>
    internal static readonly TimeSpan DefaultStaleness = TimeSpan.FromSeconds(5);

    /// <summary>An eventual read with the default timeout. The local replica serves it, even while its datacenter is partitioned from the others.</summary>
    public static readonly ReadOptions Eventual = new() { Consistency = ReadConsistency.Eventual };

    /// <summary>
    /// The bucket revision to read the record at, as returned by an earlier call; null for the current state. It requires a linearizable read.
    /// </summary>
    public Revision? Revision { get; init; }

    /// <summary>The consistency level. The default is <see cref="ReadConsistency.Linearizable"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not a member of the enumeration.</exception>
    public ReadConsistency Consistency
    {
        get => GivenConsistency ?? (MaxStaleness is null ? ReadConsistency.Linearizable : ReadConsistency.Bounded);
        init => GivenConsistency = Enum.IsDefined(value) ? value : throw new ArgumentOutOfRangeException(nameof(Consistency), value, "Unknown consistency.");
    }

    /// <summary>
    /// The staleness bound, from 1 ms to <see cref="StoreLimits.MaxStaleness"/>. The read sees every write that was acknowledged at least this long before it
    /// began, and a nearby replica serves it if possible. Setting this makes the read <see cref="ReadConsistency.Bounded"/> unless <see cref="Consistency"/> is
    /// set. The default bound of a bounded read is 5 s.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? MaxStaleness { get; init => field = Arguments.Duration(value, StoreLimits.MaxStaleness, nameof(MaxStaleness)); }

    /// <summary>The level that the caller set explicitly; null if none.</summary>
    internal ReadConsistency? GivenConsistency { get; init; }

    /// <summary>Whether the caller will validate the record, so that a store with distant datacenters may return that of the nearest replica.</summary>
    internal bool PrefersNearby { get; init; }
}
