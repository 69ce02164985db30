using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>A named set of keys with its own buckets. Every store also has the keyspace <see cref="DefaultName"/>, which the topology does not list.</summary>
/// <param name="Id">Its number: from 1, and never that of another keyspace, past or present, of the same store.</param>
/// <param name="Name">
/// 1 to <see cref="MaxNameLength"/> ASCII letters, digits, <c>-</c> and <c>_</c>, first a letter or digit. Upper and lower case differ.
/// </param>
/// <param name="BucketCount">The number of buckets at its creation. With one bucket, all keys share one order of changes, unless it grows.</param>
public sealed record Keyspace(KeyspaceId Id, string Name, BucketCount BucketCount)
{
    /// <summary>The most characters a name may have.</summary>
    public const int MaxNameLength = 63;

    /// <summary>The name of the keyspace that every store has from the beginning.</summary>
    public const string DefaultName = "default";

    /// <summary>Its lifecycle state.</summary>
    public KeyspaceState State { get; init; } = KeyspaceState.Active;

    /// <summary>The epoch of the topology that created or last changed it.</summary>
    public Epoch Changed { get; init; }

    /// <summary>
    /// The preferred datacenter for the leaders of its buckets. The ring spreads the leaders if this is <see cref="DatacenterId.None"/>, or while that
    /// datacenter is being drained.
    /// </summary>
    public DatacenterId Primary { get; init; }

    /// <summary>
    /// The replica of each datacenter that could hold its buckets at creation, by ascending datacenter. The initial members of every bucket are always taken
    /// from this list. A datacenter whose folder has been wiped since then has a different replica id.
    /// </summary>
    public ImmutableArray<ReplicaId> Founders { get; init; } = [];

    /// <summary>The datacenters that it names for its replicas.</summary>
    public KeyspaceLayout Layout { get; init; } = KeyspaceLayout.Ring;

    /// <summary>The rest of its policy.</summary>
    public KeyspaceRules Rules { get; init; } = KeyspaceRules.None;

    /// <summary>
    /// The smallest number of voters in any of its layouts so far, or 0 if the ring has always placed it. A group may still have that few voters.
    /// </summary>
    public int FewestVoters { get; internal init; }

    /// <summary>The <see cref="Layout"/> that it was created with: its voters are the first members.</summary>
    internal KeyspaceLayout FoundingLayout { get; init; } = KeyspaceLayout.Ring;

    /// <summary>The <see cref="Primary"/> at creation, which helps to determine the initial members.</summary>
    internal DatacenterId FoundingPrimary { get; init; }

    /// <summary>The index of the placement goal at creation, counted from the store's founding goal.</summary>
    internal int FoundingGoal { get; init; }

    /// <summary>
    /// The founders of all buckets as indexes into <see cref="Founders"/>, equally many for each bucket. It replaces <see cref="FoundingGoal"/> when that
    /// goal is forgotten, and is empty until then.
    /// </summary>
    internal ImmutableArray<byte> FounderTable { get; init; } = [];

    /// <summary>The datacenters of the <see cref="Founders"/>, whose silos may have been removed since. It may be empty if they are founding silos.</summary>
    internal ImmutableArray<DatacenterId> FounderHomes { private get; init; } = [];

    /// <summary>Returns a datacenter's founding replica for this keyspace, or <see cref="ReplicaId.None"/> if the datacenter joined later.</summary>
    public ReplicaId FounderOf(DatacenterId datacenter) => Founders.FirstOrDefault(founder => founder.Datacenter == datacenter.Value);

    /// <summary>Returns whether a string is a valid keyspace name.</summary>
    public static bool IsName(string? name) =>
        name is { Length: >= 1 and <= MaxNameLength } &&
        char.IsAsciiLetterOrDigit(name[0]) &&
        name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_');

    internal ImmutableArray<DatacenterId> ListFounderHomes() =>
        FounderHomes.IsEmpty ? [.. Founders.Select(static founder => new DatacenterId(founder.Datacenter))] : FounderHomes;

    /// <summary>Returns the silo on which the keyspace was founded in a datacenter.</summary>
    internal SiloId FoundingSiloIn(DatacenterId datacenter) =>
        FounderHomes.IndexOf(datacenter) is >= 0 and var index ? new SiloId(Founders[index].Datacenter) : datacenter;
}
