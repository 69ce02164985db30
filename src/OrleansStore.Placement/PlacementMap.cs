using System.Collections.Immutable;
using OrleansStore.Placement.Hashing;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Placement.Rings;

namespace OrleansStore.Placement;

/// <summary>
/// Maps each key to its bucket, and each bucket to an ordered list of datacenters, under one topology. Immutable and safe to share between threads.
/// </summary>
/// <remarks>
/// Building a map usually takes milliseconds. With 65,536 buckets it takes tenths of a second, or about one second with the longest history. A lookup is one
/// hash and one array access, and does not allocate.
/// </remarks>
public sealed class PlacementMap
{
    // Invariant: this lists ReplicasPerBucket distinct datacenters for each bucket in turn, with the primary first.
    private readonly ImmutableArray<DatacenterId> _datacenters;

    // Invariant: the same for the goal with which the store was founded.
    private readonly ImmutableArray<DatacenterId> _founders;

    // The active keyspaces other than the default one.
    private readonly Dictionary<KeyspaceId, KeyspacePlacement> _keyspaces = [];

    // The voters and learners of each bucket. It is empty if each datacenter has only its founding silo.
    private readonly Dictionary<BucketId, (SiloId[] Voters, SiloId[] Learners)> _silos = [];

    // The buckets of each active keyspace, including the default one.
    private readonly Dictionary<KeyspaceId, (BucketCount Founding, SplitPlan Plan)> _counts;

    // The buckets of this map's keyspace that are known to have split in the open doubling.
    private ImmutableSortedSet<uint> _split = [];

    private PlacementMap? _slots;

    private PlacementMap(Topology topology)
    {
        Topology = topology;
        ReplicasPerBucket = topology.Goal.ReplicasPerBucket;
        (FoundingCount, BucketCount, Grows) = (topology.FoundingCountOf(Keyspace), topology.CountOf(Keyspace), topology.DefaultGrows);
        var active = topology.Keyspaces.Where(static keyspace => keyspace.State == KeyspaceState.Active).ToArray();
        var places = Replay(topology, [.. active.Select(static keyspace => keyspace.FoundingGoal)]);
        _datacenters = places[topology.PastGoals.Length].Datacenters;
        _founders = places[0].Datacenters;
        foreach (var keyspace in active)
        {
            var plan = topology.SplitPlanOf(keyspace.Id);
            _keyspaces.Add(keyspace.Id, new KeyspacePlacement(keyspace, plan, places[topology.PastGoals.Length], places[keyspace.FoundingGoal]));
        }

        var founded = active.Select(static keyspace => (keyspace.Id, keyspace.BucketCount)).Prepend((Id: Keyspace, BucketCount: FoundingCount)).ToList();
        _counts = founded.ToDictionary(static each => each.Id, each => (each.BucketCount, topology.SplitPlanOf(each.Id)));
        AllBuckets = [.. founded.SelectMany(each => ListBuckets(each.Id, CountWithChildren(each.Id)))];
        foreach (var bucket in topology.HasSilos ? AllBuckets : [])
        {
            _silos.Add(bucket, (ToSilos(bucket, DatacentersOf(bucket)), ToSilos(bucket, LayoutOf(bucket).Asynchronous.AsSpan())));
        }
    }

    private PlacementMap(PlacementMap whole, Keyspace keyspace)
    {
        (Topology, ReplicasPerBucket, _datacenters, _founders, _keyspaces, AllBuckets) =
            (whole.Topology, whole.ReplicasPerBucket, whole._datacenters, whole._founders, whole._keyspaces, whole.AllBuckets);
        (Keyspace, FoundingCount, _silos, _counts) = (keyspace.Id, keyspace.BucketCount, whole._silos, whole._counts);
        (BucketCount, Grows) = (new BucketCount(FoundingCount.Value << _counts[Keyspace].Plan.Done), _counts[Keyspace].Plan.Grows);
    }

    /// <summary>The topology this map is a function of.</summary>
    public Topology Topology { get; }

    /// <summary>
    /// Whether buckets may still be moving to the locations in this map. True if the ring differs, or has ever differed, from the founding ring.
    /// </summary>
    public bool HasChanged => Topology.HasChanged;

    /// <summary>How many datacenters hold each bucket, in [1, <see cref="Topology.MaxReplicationFactor"/>].</summary>
    public int ReplicasPerBucket { get; }

    /// <summary>The keyspace whose keys <see cref="BucketOf"/> places: the default one, unless this map came from <see cref="In"/>.</summary>
    public KeyspaceId Keyspace { get; }

    /// <summary>How many buckets that keyspace has after its completed doublings.</summary>
    public BucketCount BucketCount { get; private set; }

    /// <summary>The buckets of all active keyspaces, in ascending order, with the children that an open doubling may not have created yet.</summary>
    public ImmutableArray<BucketId> AllBuckets { get; }

    /// <summary>How many buckets <see cref="Keyspace"/> was created with.</summary>
    internal BucketCount FoundingCount { get; }

    /// <inheritdoc cref="SplitPlan.Grows"/>
    internal bool Grows { get; }

    /// <summary>Whether <see cref="Keyspace"/> has one bucket for ever, so that the changes of all its keys have one order.</summary>
    internal bool HasOneOrder => FoundingCount.Value == 1 && !Grows;

    /// <summary>
    /// The buckets that <see cref="Keyspace"/> promises to its callers: one for each slot if it grows and uses fewer, and otherwise this map. Requests are
    /// accepted and refused by it, so that no doubling takes anything away. It cannot route them.
    /// </summary>
    internal PlacementMap Slots => Grows && BucketCount.Value < SplitPlan.Slots ? _slots ??= CreateSlots() : this;

    /// <summary>The buckets that divide the keys of <see cref="Keyspace"/> among them, as far as this map knows, in ascending order.</summary>
    internal IEnumerable<BucketId> Buckets =>
        ListBuckets(Keyspace, BucketCount.Value).Concat(_split.Select(parent => new BucketId(parent + (uint)BucketCount.Value) { Keyspace = Keyspace }));

    /// <summary>Computes the map. Equal topologies give equal maps in every process.</summary>
    public static PlacementMap Create(Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return new PlacementMap(topology);
    }

    /// <summary>Returns a view of this map for the keys of another keyspace, without recomputing anything.</summary>
    /// <returns>Null if the keyspace does not exist or is being deleted.</returns>
    public PlacementMap? In(KeyspaceId keyspace) =>
        keyspace == Keyspace ? this : _keyspaces.TryGetValue(keyspace, out var found) ? new PlacementMap(this, found.Keyspace) : null;

    /// <summary>The keyspace of a bucket; null for the default one, and for one that is gone.</summary>
    public Keyspace? KeyspaceOf(BucketId bucket) => _keyspaces.GetValueOrDefault(bucket.Keyspace)?.Keyspace;

    /// <summary>Returns whether the bucket exists in an active keyspace.</summary>
    public bool Contains(BucketId bucket) => bucket.SplitGeneration == 0 && bucket.Number < CountWithChildren(bucket.Keyspace);

    /// <summary>The bucket that holds a key of <see cref="Keyspace"/>.</summary>
    /// <param name="space">The namespace of the key.</param>
    /// <param name="key">The whole key.</param>
    public BucketId BucketOf(NamespaceId space, ReadOnlySpan<byte> key)
    {
        var hash = KeyHash.Of(space, key);
        var range = HashRange.Of(hash, FoundingCount.Log2, (byte)(BucketCount.Log2 - FoundingCount.Log2));
        range = _split.Contains(range.Number) ? HashRange.Of(hash, range.FoundingBits, range.Kept.Splits) : range;
        return new BucketId(range.Number) { Keyspace = Keyspace };
    }

    /// <summary>The datacenters that are to hold a bucket: the primary datacenter, then the others in ring order, the order in which they campaign.</summary>
    /// <param name="bucket">A bucket of this store.</param>
    /// <returns>
    /// The voters: <see cref="ReplicasPerBucket"/> distinct datacenters, or those that the keyspace names, with a witness last. The map owns the memory. The
    /// result is meaningless for a bucket whose keyspace is gone.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">The store has no such bucket.</exception>
    public ReadOnlySpan<DatacenterId> DatacentersOf(BucketId bucket) =>
        _keyspaces.TryGetValue(bucket.Keyspace, out var keyspace)
            ? keyspace.DatacentersOf(bucket.Number)
            : Slice(_datacenters, bucket, ReplicasPerBucket);

    /// <summary>The silos that are to hold a bucket without a vote: one in each asynchronous datacenter of its keyspace.</summary>
    public ReadOnlySpan<DatacenterId> LearnersOf(BucketId bucket) =>
        _silos.TryGetValue(bucket, out var silos) ? silos.Learners : LayoutOf(bucket).Asynchronous.AsSpan();

    /// <summary>The datacenters that the keyspace of a bucket names.</summary>
    public KeyspaceLayout LayoutOf(BucketId bucket) => KeyspaceOf(bucket)?.Layout ?? KeyspaceLayout.Ring;

    /// <summary>Whether a silo is to have a replica of a bucket, with a vote or without.</summary>
    public bool IsHeldBy(BucketId bucket, DatacenterId datacenter) => SilosOf(bucket).Contains(datacenter) || LearnersOf(bucket).Contains(datacenter);

    /// <summary>
    /// Returns the silos that held a bucket when its keyspace was created (for the default keyspace, when the store was). They are its initial members
    /// regardless of the current ring, and some may have been removed. A bucket that came from a split has none.
    /// </summary>
    /// <param name="bucket">A bucket of this store.</param>
    /// <exception cref="ArgumentOutOfRangeException">As for <see cref="DatacentersOf"/>.</exception>
    public ReadOnlySpan<DatacenterId> FoundersOf(BucketId bucket) =>
        IsChild(bucket) ? []
        : _keyspaces.TryGetValue(bucket.Keyspace, out var keyspace) ? keyspace.FoundersOf(bucket.Number)
        : Slice(_founders, bucket, Topology.FoundingGoal.ReplicasPerBucket);

    /// <summary>
    /// Returns the order in which to search for a bucket. Its target silos come first. If the topology has changed, all others follow, because the bucket
    /// may not have moved yet.
    /// </summary>
    /// <param name="bucket">A bucket of this store.</param>
    /// <returns>Distinct silos, at least one in each of <see cref="DatacentersOf"/>.</returns>
    /// <exception cref="ArgumentOutOfRangeException">As for <see cref="DatacentersOf"/>.</exception>
    public ReadOnlySpan<DatacenterId> SearchOrderOf(BucketId bucket)
    {
        var ring = SilosOf(bucket);
        if (!HasChanged || (Topology.HasSilos && !Contains(bucket)))
        {
            return ring;
        }

        var (order, count) = (new DatacenterId[Topology.Silos.Length], ring.Length);
        ring.CopyTo(order);
        foreach (var datacenter in Topology.Silos)
        {
            if (!ring.Contains(datacenter.Id))
            {
                order[count++] = datacenter.Id;
            }
        }

        return order;
    }

    /// <summary>The silo where a bucket's leader is to live.</summary>
    /// <param name="bucket">A bucket of this store.</param>
    /// <exception cref="ArgumentOutOfRangeException">As for <see cref="DatacentersOf"/>.</exception>
    public DatacenterId PrimaryOf(BucketId bucket) => SilosOf(bucket)[0];

    /// <summary>Returns a view that knows that a bucket of <see cref="Keyspace"/> has split in the open doubling.</summary>
    internal PlacementMap WithSplit(BucketId parent)
    {
        if (parent.Keyspace != Keyspace || !IsSplitting(parent))
        {
            throw new ArgumentException($"Bucket {parent} is not a parent in an open doubling.", nameof(parent));
        }

        var view = (PlacementMap)MemberwiseClone();
        view._split = _split.Add(parent.Number);
        return view;
    }

    /// <summary>Returns the hashes of a bucket as far as this map knows. Those of a deleted keyspace are meaningless.</summary>
    internal HashRange RangeOf(BucketId bucket)
    {
        var (founding, plan) = _counts.GetValueOrDefault(bucket.Keyspace);
        var range = new HashRange(bucket.Number, founding.Log2, plan.Done);
        return plan.IsOpen && (!range.IsValid || (bucket.Keyspace == Keyspace && _split.Contains(bucket.Number))) ? range.Kept : range;
    }

    /// <summary>Whether a bucket is a parent in an open doubling. It may have split already.</summary>
    internal bool IsSplitting(BucketId bucket) =>
        _counts.GetValueOrDefault(bucket.Keyspace) is (var founding, { IsOpen: true } plan) && bucket.Number < founding.Value << plan.Done;

    /// <summary>Whether a bucket is a child in an open doubling. It may not exist yet.</summary>
    internal bool IsNewChild(BucketId bucket) => _counts.GetValueOrDefault(bucket.Keyspace).Plan.IsOpen && !IsSplitting(bucket);

    /// <summary>Returns the parent of a child in an open doubling. For any other bucket, it returns that bucket.</summary>
    internal BucketId ParentOf(BucketId bucket) => IsNewChild(bucket) ? bucket with { Number = bucket.Number - (1u << (RangeOf(bucket).Bits - 1)) } : bucket;

    /// <summary>Whether a bucket comes from any split.</summary>
    internal bool IsChild(BucketId bucket) => Contains(bucket) && bucket.Number >= _counts[bucket.Keyspace].Founding.Value;

    /// <summary>The silos that are to vote in a bucket: one in each of <see cref="DatacentersOf"/>, in the same order.</summary>
    internal ReadOnlySpan<SiloId> SilosOf(BucketId bucket) => _silos.TryGetValue(bucket, out var silos) ? silos.Voters : DatacentersOf(bucket);

    /// <summary>The silo that is to hold a bucket in a datacenter, if that datacenter has a replica.</summary>
    internal SiloId SiloOf(BucketId bucket, DatacenterId datacenter) => Topology.SiloTable.SiloOf(bucket, datacenter);

    /// <summary>The silo that is to vote in a bucket without its records, or <see cref="SiloId.None"/>.</summary>
    internal SiloId WitnessOf(BucketId bucket) => LayoutOf(bucket).Witness == DatacenterId.None ? SiloId.None : SilosOf(bucket)[^1];

    /// <summary>Computes the placement under the goals that are needed: the first, the last, and those under which keyspaces were created.</summary>
    private static Dictionary<int, BucketAssignments> Replay(Topology topology, HashSet<int> needed)
    {
        var (goals, placement) = (topology.PastGoals.Add(topology.Goal), RingPlacement.OfFounders(topology));
        var places = new Dictionary<int, BucketAssignments> { [0] = BucketAssignments.Of(topology, goals[0], placement) };
        for (var i = 1; i < goals.Length; i++)
        {
            placement = placement.Next(goals[i]);
            if (i == goals.Length - 1 || needed.Contains(i))
            {
                places.Add(i, BucketAssignments.Of(topology, goals[i], placement));
            }
        }

        return places;
    }

    private static IEnumerable<BucketId> ListBuckets(KeyspaceId keyspace, int count) =>
        Enumerable.Range(0, count).Select(number => new BucketId((uint)number) { Keyspace = keyspace });

    private int CountWithChildren(KeyspaceId keyspace) =>
        _counts.TryGetValue(keyspace, out var count) ? count.Founding.Value << (count.Plan.Done + (count.Plan.IsOpen ? 1 : 0)) : 0;

    private ReadOnlySpan<DatacenterId> Slice(ImmutableArray<DatacenterId> datacenters, BucketId bucket, int count)
    {
        if (bucket.SplitGeneration != 0 || (bucket.Keyspace == KeyspaceId.Default && bucket.Number >= Topology.BucketCount.Value && !Contains(bucket)))
        {
            throw new ArgumentOutOfRangeException(nameof(bucket), bucket, $"The store has buckets 0 to {CountWithChildren(KeyspaceId.Default) - 1}.");
        }

        // A bucket has the place of its lowest hash, or that of its parent in an open doubling. If its keyspace is gone, this is a harmless result for its
        // last replicas and messages.
        var (founding, plan) = _counts[KeyspaceId.Default];
        var place = new HashRange(bucket.Number % (uint)(founding.Value << plan.Done), founding.Log2, plan.Done).PlaceAmong(Topology.BucketCount);
        return datacenters.AsSpan().Slice(place * count, count);
    }

    private PlacementMap CreateSlots()
    {
        var view = (PlacementMap)MemberwiseClone();
        (view.BucketCount, view._split) = (new BucketCount(SplitPlan.Slots), []);
        return view;
    }

    private SiloId[] ToSilos(BucketId bucket, ReadOnlySpan<DatacenterId> datacenters) => Array.ConvertAll(datacenters.ToArray(), each => SiloOf(bucket, each));
}
