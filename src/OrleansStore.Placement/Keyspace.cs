using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>A named set of keys with buckets of its own, beside <see cref="DefaultName"/>, which every store has and no topology lists.</summary>
/// <param name="Id">Its number: from 1, and never that of another keyspace, past or present, of the same store.</param>
/// <param name="Name">1 to <see cref="MaxNameLength"/> ASCII letters, digits, <c>-</c> and <c>_</c>, first a letter or digit. Upper and lower case differ.</param>
/// <param name="BucketCount">How many buckets it has, for ever. With one bucket there is one order over all its keys.</param>
public sealed record Keyspace(KeyspaceId Id, string Name, BucketCount BucketCount)
{
    /// <summary>The most characters a name may have.</summary>
    public const int MaxNameLength = 63;

    /// <summary>The name of the keyspace that every store has from the beginning.</summary>
    public const string DefaultName = "default";

    /// <summary>What becomes of it.</summary>
    public KeyspaceState State { get; init; } = KeyspaceState.Active;

    /// <summary>The epoch of the topology that brought it, or changed it last.</summary>
    public Epoch Changed { get; init; }

    /// <summary>The datacenter that is to lead its buckets; <see cref="DatacenterId.None"/>: the ring spreads them. While that datacenter is drained the ring decides, too.</summary>
    public DatacenterId Primary { get; init; }

    /// <summary>The replica of each datacenter that could hold its buckets when it was created, by ascending datacenter. The first members of a bucket are among them, for ever: a datacenter whose folder was wiped since has another one.</summary>
    public ImmutableArray<ReplicaId> Founders { get; init; } = [];

    /// <summary>The datacenters that it names for its copies.</summary>
    public KeyspaceLayout Layout { get; init; } = KeyspaceLayout.Ring;

    /// <summary>The rest of its policy.</summary>
    public KeyspaceRules Rules { get; init; } = KeyspaceRules.None;

    /// <summary>The fewest voters that one of its layouts ever named; 0 where the ring has always placed it. A group may still have so few.</summary>
    public int FewestVoters { get; internal init; }

    /// <summary>The <see cref="Layout"/> that it was created with: its voters are the first members.</summary>
    internal KeyspaceLayout FoundingLayout { get; init; } = KeyspaceLayout.Ring;

    /// <summary>The <see cref="Primary"/> that it was created with: it has a part in who the first members are.</summary>
    internal DatacenterId FoundingPrimary { get; init; }

    /// <summary>The place of the goal that it was created under, counted from the goal that founded the store.</summary>
    internal int FoundingGoal { get; init; }

    /// <summary>
    /// The founders of all buckets as indexes into <see cref="Founders"/>, equally many for each bucket. It replaces <see cref="FoundingGoal"/> when that
    /// goal is forgotten, and is empty until then.
    /// </summary>
    internal ImmutableArray<byte> FounderTable { get; init; } = [];

    /// <summary>The replica of a datacenter that takes part in founding its buckets; <see cref="ReplicaId.None"/> for a datacenter that came later.</summary>
    public ReplicaId FounderOf(DatacenterId datacenter) => Founders.FirstOrDefault(founder => founder.Datacenter == datacenter.Value);

    /// <summary>Whether a text can name a keyspace.</summary>
    public static bool IsName(string? name) =>
        name is { Length: >= 1 and <= MaxNameLength } &&
        char.IsAsciiLetterOrDigit(name[0]) &&
        name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_');
}
