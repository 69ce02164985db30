using System.Collections.Immutable;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement;

/// <summary>The stored, versioned description of the datacenters and their roles. Immutable and always valid.</summary>
/// <remarks>
/// <para>It holds the goal of the ring and, oldest first, the goals before it. Placement is a pure function of this value: it replays the goals,
/// each with the fewest moves. So two processes with equal topologies place every bucket alike, and a change of the topology moves no replica
/// that need not move. infra/docs/design/placement.md says why a function of the present datacenters alone could not do that.</para>
/// <para>Bucket count and primary datacenter are facts of this value, agreed at first creation, not settings that are read at each start.</para>
/// </remarks>
public sealed partial class Topology : IEquatable<Topology>
{
    /// <summary>The most datacenters of a store.</summary>
    public const int MaxDatacenters = 64;

    /// <summary>The most replicas of a bucket: the most voters of a Raft group.</summary>
    public const int MaxReplicationFactor = 9;

    /// <summary>The most past goals that a topology holds. A running store forgets its past goals when it reaches this number.</summary>
    public const int MaxPastGoals = 128;

    internal Topology(
        Epoch epoch,
        BucketCount bucketCount,
        DatacenterId lastDatacenter,
        ImmutableArray<Datacenter> datacenters,
        PlacementGoal goal,
        ImmutableArray<PlacementGoal> pastGoals,
        KeyspaceSet keyspaces,
        AccessMode accessMode,
        SiloTable silos)
    {
        Epoch = epoch;
        BucketCount = bucketCount;
        LastDatacenter = lastDatacenter;
        Datacenters = datacenters;
        Goal = goal;
        PastGoals = pastGoals;
        KeyspaceSet = keyspaces;
        AccessMode = accessMode;
        SiloTable = silos.Follow(datacenters, keyspaces.All);
        Silos = HasSilos ? SiloTable.All : [.. datacenters.Select(StoreSilo.FounderOf)];
        Hash = TopologyCodec.Hash(this);
    }

    /// <summary>The version of this value. Epochs only increase.</summary>
    public Epoch Epoch { get; }

    /// <summary>
    /// Whether the goal differs, or has ever differed, from the founding goal. A later epoch can have the same goal: see <see cref="Renew"/>.
    /// </summary>
    public bool HasChanged => !PastGoals.IsEmpty;

    /// <summary>The number of places on the ring. The default keyspace was created with as many buckets, unless it grows from one.</summary>
    public BucketCount BucketCount { get; }

    /// <summary>The highest datacenter number ever given in this store. The next datacenter gets a higher one.</summary>
    public DatacenterId LastDatacenter { get; }

    /// <summary>The datacenters by ascending number, those that are being drained included; at least one.</summary>
    public ImmutableArray<Datacenter> Datacenters { get; }

    /// <summary>The target of the ring: weights, replication factor and primary datacenter.</summary>
    public PlacementGoal Goal { get; }

    /// <summary>The goals before <see cref="Goal"/>, oldest first; at most <see cref="MaxPastGoals"/>. The first one is never forgotten.</summary>
    public ImmutableArray<PlacementGoal> PastGoals { get; }

    /// <summary>
    /// The goal with which the store was founded. It permanently defines the initial members of every bucket, so that a replica that first wakes long after the
    /// ring has changed cannot found a second group.
    /// </summary>
    public PlacementGoal FoundingGoal => PastGoals.IsEmpty ? Goal : PastGoals[0];

    /// <summary>The access mode of the store. It is stored here so that a datacenter knows it before it serves a request.</summary>
    public AccessMode AccessMode { get; }

    /// <summary>A hash of the whole value that is the same on every machine. The link handshake compares it.</summary>
    public ulong Hash { get; }

    /// <summary>The silos of all datacenters, by ascending number.</summary>
    internal ImmutableArray<StoreSilo> Silos { get; }

    /// <summary>Whether a silo was ever added to a datacenter.</summary>
    internal bool HasSilos => !SiloTable.All.IsEmpty;

    internal SiloTable SiloTable { get; }

    /// <inheritdoc cref="TopologyDraft.DefaultGrows"/>
    internal bool DefaultGrows => SplitPlanOf(KeyspaceId.Default).Grows;

    /// <summary>
    /// Whether this topology replaces another. Apart from a later epoch, the fixed buckets of a store replace the growing keyspace that an empty folder has
    /// proposed.
    /// </summary>
    internal bool Supersedes(Topology other) => Epoch > other.Epoch || (Epoch == other.Epoch && other.DefaultGrows && !DefaultGrows);

    /// <summary>Validates a draft.</summary>
    /// <returns>One sentence with values for each rule that is broken; empty if <see cref="Create"/> accepts the draft.</returns>
    public static ImmutableArray<string> Validate(TopologyDraft draft)
    {
        ArgumentNullException.ThrowIfNull(draft);
        return TopologyRules.Check(draft);
    }

    /// <summary>Makes the first topology of a store; its epoch is 1.</summary>
    /// <exception cref="ArgumentException">The draft is not valid; the message holds every error.</exception>
    public static Topology Create(TopologyDraft draft)
    {
        ThrowIfAny(Validate(draft), nameof(draft));
        var datacenters = Sort(draft);
        var keyspaces = KeyspaceSet.Empty.WithPlan(KeyspaceId.Default, new SplitPlan { Grows = draft.DefaultGrows });
        return new Topology(
            Epoch.None.Next, new BucketCount(draft.BucketCount), datacenters[^1].Id, datacenters, GoalOf(draft, datacenters), [], keyspaces, AccessMode.Off,
            SiloTable.Empty);
    }

    /// <summary>Decodes the output of <see cref="Encode"/>.</summary>
    /// <exception cref="CorruptionException">
    /// The bytes are not a topology, are truncated or invalid, or have a format that this version does not know.
    /// </exception>
    public static Topology Decode(ReadOnlySpan<byte> bytes) => TopologyCodec.Decode(bytes);

    /// <summary>Validates a draft as a replacement for this topology.</summary>
    /// <returns>One sentence with values for each rule that is broken; empty if <see cref="Replace"/> accepts the draft.</returns>
    public ImmutableArray<string> ValidateReplacement(TopologyDraft draft)
    {
        ArgumentNullException.ThrowIfNull(draft);
        var errors = TopologyRules.CheckSuccessor(this, draft);
        errors = errors.IsEmpty ? [.. KeyspacesUnder(draft).CheckHolders(draft.Datacenters)] : errors;
        return errors.IsEmpty && IsHistoryFullFor(draft)
            ? [$"The topology holds {PastGoals.Length} past goals, which is the maximum. Call {nameof(ForgetPastGoals)} first."]
            : errors;
    }

    /// <summary>Makes the topology of the next epoch. It remembers the present goal if the draft changes it.</summary>
    /// <param name="draft">Start from <see cref="ToDraft"/>. Datacenters keep number and name; new ones get numbers above <see cref="LastDatacenter"/>.</param>
    /// <exception cref="ArgumentException">The draft is not valid; the message holds every error.</exception>
    public Topology Replace(TopologyDraft draft)
    {
        ThrowIfAny(ValidateReplacement(draft), nameof(draft));
        var datacenters = Sort(draft);
        var goal = GoalOf(draft, datacenters);
        var last = datacenters[^1].Id > LastDatacenter ? datacenters[^1].Id : LastDatacenter;
        return new Topology(
            Epoch.Next, BucketCount, last, datacenters, goal, goal.Equals(Goal) ? PastGoals : PastGoals.Add(Goal), KeyspacesUnder(draft), AccessMode,
            SiloTable);
    }

    /// <summary>
    /// Makes the topology of the next epoch with the same goal and only those past goals that determine the founders of a bucket. If there are more
    /// datacenters than replicas per bucket, this may move many replicas.
    /// </summary>
    public Topology ForgetPastGoals() => GoalHistory.Shorten(this, PlacementMap.Create(this)).Renew();

    /// <summary>Makes an otherwise identical topology of the next epoch. The data that are agreed together with it may differ.</summary>
    public Topology Renew() => With(KeyspaceSet);

    /// <summary>Makes the topology of the next epoch with another access mode, or returns this one if it has that mode.</summary>
    internal Topology WithAccessMode(AccessMode mode) =>
        mode == AccessMode ? this : new(Epoch.Next, BucketCount, LastDatacenter, Datacenters, Goal, PastGoals, KeyspaceSet, mode, SiloTable);

    /// <summary>Makes the topology of the next epoch with other silos. A past goal records that buckets may move from now on.</summary>
    internal Topology With(SiloTable silos)
    {
        var last = silos.All.Select(static silo => silo.Id).Append(LastDatacenter).Max();
        ThrowIfAny(TopologyRules.CheckSilos(silos.All, Datacenters, last), nameof(silos));
        return new(Epoch.Next, BucketCount, last, Datacenters, Goal, HasChanged ? PastGoals : [Goal], KeyspaceSet, AccessMode, silos);
    }

    /// <summary>This topology as a draft to change.</summary>
    public TopologyDraft ToDraft() => new()
    {
        Datacenters = Datacenters,
        ReplicationFactor = Goal.ReplicationFactor,
        BucketCount = BucketCount.Value,
        PrimaryDatacenter = Goal.PrimaryDatacenter,
    };

    /// <summary>Returns the canonical encoding of this value, which <c>TopologyCodec</c> documents. The caller owns the array.</summary>
    public byte[] Encode() => TopologyCodec.Encode(this);

    /// <summary>Returns the datacenter of that number, or null.</summary>
    public Datacenter? Find(DatacenterId id)
    {
        foreach (var datacenter in Datacenters)
        {
            if (datacenter.Id == id)
            {
                return datacenter;
            }
        }

        return null;
    }

    /// <summary>Whether both have the same encoding.</summary>
    public bool Equals(Topology? other) => other is not null && Hash == other.Hash && Encode().AsSpan().SequenceEqual(other.Encode());

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Topology);

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((int)Hash);

    /// <summary>Whether the draft changes the goal while there is no room for another past goal.</summary>
    internal bool IsHistoryFullFor(TopologyDraft draft) => PastGoals.Length >= MaxPastGoals && !GoalOf(draft, Sort(draft)).Equals(Goal);

    private static ImmutableArray<Datacenter> Sort(TopologyDraft draft) => [.. draft.Datacenters.OrderBy(datacenter => datacenter.Id)];

    private static PlacementGoal GoalOf(TopologyDraft draft, ImmutableArray<Datacenter> datacenters)
    {
        var holders = datacenters.Where(static datacenter => !datacenter.IsDraining).ToArray();

        // Only shared regions count, so that a label which moves nothing leaves the goal as it is.
        var shared = holders.GroupBy(static each => each.Region)
            .Where(static region => region.Key is not null && region.Count() > 1)
            .Select(static region => region.Key).ToList();
        return new(
            draft.ReplicationFactor, draft.PrimaryDatacenter,
            [.. holders.Select(each => new DatacenterWeight(each.Id, each.Weight) { Region = (byte)(shared.IndexOf(each.Region) + 1) })]);
    }

    private static void ThrowIfAny(ImmutableArray<string> errors, string parameter)
    {
        if (!errors.IsEmpty)
        {
            throw new ArgumentException(string.Join(' ', errors), parameter);
        }
    }
}
