using System.Collections.Immutable;
using OrleansStore.Storage;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The identity that a process announces in its hello, before it sends anything else.</summary>
public sealed record PeerIdentity
{
    /// <summary>
    /// The link level of this release, which is one more than its minor version. The additions of a level are sent only to peers whose hello announces that
    /// level or a later one. Peers below <see cref="ProgramRelease.Oldest"/> are refused.
    /// </summary>
    public const uint CurrentFeatureLevel = 11;

    /// <summary>The <see cref="BucketCount"/> of a store whose default keyspace grows. It differs from every valid count.</summary>
    internal const int AutomaticBuckets = int.MaxValue;

    /// <summary>The maximum number of founders, which equals the maximum number of datacenters in a topology.</summary>
    public const int MaxFounders = 64;

    /// <summary>The datacenter's number; not <see cref="DatacenterId.None"/>.</summary>
    public required DatacenterId Datacenter { get; init; }

    /// <summary>The datacenter's name; see <see cref="StoreIdentity"/> for what a name is.</summary>
    public required string Name { get; init; }

    /// <summary>The feature level that the sender's release can read, which is at least 1.</summary>
    public uint FeatureLevel { get; init; } = CurrentFeatureLevel;

    /// <summary>The incarnation of the data folder, in [1, <see cref="ReplicaId.MaxIncarnation"/>]. It is durable before it is first announced.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The state of the folder in its store.</summary>
    public required FormationPhase Phase { get; init; }

    /// <summary>The store that is promised or held. It is <see cref="StoreId.None"/> if and only if the phase is <see cref="FormationPhase.Empty"/>.</summary>
    public StoreId StoreId { get; init; }

    /// <summary>The founders of that store, by ascending datacenter. Empty if and only if there is no store.</summary>
    public ImmutableArray<Founder> Founders { get; init; } = [];

    /// <summary>The version of the topology.</summary>
    public required Epoch Epoch { get; init; }

    /// <summary>The hash of the topology.</summary>
    public required ulong TopologyHash { get; init; }

    /// <summary>How many buckets the store has; positive.</summary>
    public required int BucketCount { get; init; }

    /// <summary>Whether the folder holds a store. Payloads are exchanged only between folders that do.</summary>
    public bool HoldsStore => Phase is FormationPhase.Member or FormationPhase.Joining;

    /// <summary>Compares the founders element by element, which the generated equality of a record would not.</summary>
    public bool Equals(PeerIdentity? other) =>
        other is not null && Datacenter == other.Datacenter && Name == other.Name && FeatureLevel == other.FeatureLevel && Incarnation == other.Incarnation &&
        Phase == other.Phase && StoreId == other.StoreId && Founders.AsSpan().SequenceEqual(other.Founders.AsSpan()) && Epoch == other.Epoch &&
        TopologyHash == other.TopologyHash && BucketCount == other.BucketCount;

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((int)Incarnation);

    /// <summary>The incarnation that a datacenter's folder had when the store was founded; null if it was none of the founders.</summary>
    public ulong? FoundingIncarnationOf(DatacenterId datacenter)
    {
        foreach (var founder in Founders)
        {
            if (founder.Datacenter == datacenter)
            {
                return founder.Incarnation;
            }
        }

        return null;
    }

    internal static int BucketCountOf(Topology topology) => topology.DefaultGrows ? AutomaticBuckets : topology.BucketCount.Value;

    /// <summary>Returns a <see cref="BucketCount"/> as the setting names it.</summary>
    internal static string DescribeBuckets(int count) => count == AutomaticBuckets ? "auto" : $"{count}";

    /// <summary>Checks every part.</summary>
    /// <returns>This value.</returns>
    /// <exception cref="ArgumentException">A part is outside its range, or two do not fit each other.</exception>
    public PeerIdentity Validated()
    {
        // StoreIdentity validates the name and the incarnation. The store id is only a placeholder.
        _ = new StoreIdentity(new StoreId(1), Incarnation, Name);
        var isEmpty = Phase == FormationPhase.Empty;
        Require(Datacenter != DatacenterId.None, "the datacenter's number is 0");
        Require(FeatureLevel > 0, "the feature level is 0");
        Require(Phase is >= FormationPhase.Empty and <= FormationPhase.Joining, $"the phase is {(byte)Phase}");
        Require(isEmpty == (StoreId == StoreId.None) && isEmpty == Founders.IsEmpty, $"phase {Phase} with store id {StoreId} and {Founders.Length} founders");
        Require(Founders.Length <= MaxFounders, $"there are {Founders.Length} founders");
        Require(BucketCount > 0, $"the bucket count is {BucketCount}");
        for (var i = 0; i < Founders.Length; i++)
        {
            var (datacenter, incarnation) = Founders[i];
            Require(incarnation is > 0 and <= ReplicaId.MaxIncarnation, $"founder {datacenter} has incarnation {incarnation}");
            Require(datacenter > (i == 0 ? DatacenterId.None : Founders[i - 1].Datacenter), $"founder {datacenter} is out of order");
        }

        // A member was a founder, or became a member by joining; a folder that joins was no founder.
        Require(
            Phase != FormationPhase.Promised || FoundingIncarnationOf(Datacenter) == Incarnation,
            "the datacenter accepted a store that was not proposed to this incarnation");
        Require(Phase != FormationPhase.Joining || FoundingIncarnationOf(Datacenter) != Incarnation, "a founder cannot be in the joining phase");
        return this;
    }

    private static void Require(bool condition, string error)
    {
        if (!condition)
        {
            throw new ArgumentException(error);
        }
    }
}
