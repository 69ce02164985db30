using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>The datacenters that a keyspace names for its replicas. If it names none, the ring places them.</summary>
/// <param name="Synchronous">The datacenters that vote and hold all records, by ascending number.</param>
/// <param name="Asynchronous">The datacenters that hold all records but that writes do not wait for, by ascending number.</param>
/// <param name="Witness">The datacenter that votes and holds no records, or <see cref="DatacenterId.None"/> for none.</param>
public sealed record KeyspaceLayout(ImmutableArray<DatacenterId> Synchronous, ImmutableArray<DatacenterId> Asynchronous, DatacenterId Witness = default)
{
    /// <summary>The maximum number of asynchronous datacenters of a keyspace. It is limited because leaders send every write to each of them.</summary>
    public const int MaxAsynchronous = 8;

    /// <summary>The layout that leaves everything to the ring.</summary>
    public static readonly KeyspaceLayout Ring = new([], []);

    /// <summary>Whether the ring places the keyspace.</summary>
    public bool IsRing => Synchronous.IsEmpty;

    /// <summary>The number of voting datacenters, or 0 if the ring places the keyspace.</summary>
    public int VoterCount => Synchronous.Length + (Witness == DatacenterId.None ? 0 : 1);

    /// <summary>All datacenters that it names.</summary>
    public ImmutableArray<DatacenterId> All => Witness == DatacenterId.None ? [.. Synchronous, .. Asynchronous] : [.. Synchronous, .. Asynchronous, Witness];

    /// <inheritdoc/>
    public bool Equals(KeyspaceLayout? other) =>
        other is not null && Witness == other.Witness && Synchronous.SequenceEqual(other.Synchronous) && Asynchronous.SequenceEqual(other.Asynchronous);

    /// <inheritdoc/>
    public override int GetHashCode() => All.Aggregate(Synchronous.Length, static (hash, each) => unchecked((hash * 31) + each.Value));

    /// <summary>Returns the layout in which a successor takes over the role of a datacenter.</summary>
    internal KeyspaceLayout Replace(DatacenterId old, DatacenterId successor)
    {
        return new([.. Synchronous.Select(Follow).Order()], [.. Asynchronous.Select(Follow).Order()], Follow(Witness));

        DatacenterId Follow(DatacenterId datacenter) => datacenter == old ? successor : datacenter;
    }

    /// <summary>Describes the first rule that the layout breaks, or returns null if it is valid.</summary>
    internal string? FindError() =>
        IsRing && !All.IsEmpty ? "a keyspace with asynchronous datacenters or a witness must also name its synchronous datacenters"
        : Witness != DatacenterId.None && Synchronous.Length < 2 ? "a witness needs at least two synchronous datacenters"
        : VoterCount > Topology.MaxReplicationFactor ? $"at most {Topology.MaxReplicationFactor} datacenters can vote, not {VoterCount}"
        : Asynchronous.Length > MaxAsynchronous ? $"at most {MaxAsynchronous} datacenters can be asynchronous, not {Asynchronous.Length}"
        : All.Distinct().Count() != All.Length ? "a datacenter can have only one role: synchronous, asynchronous or witness"
        : !Synchronous.SequenceEqual(Synchronous.Order()) || !Asynchronous.SequenceEqual(Asynchronous.Order()) ? "its datacenters are not in ascending order"
        : null;
}
