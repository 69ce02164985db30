using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The incarnations that were seen to hold the store. Immutable.</summary>
/// <param name="own">This folder.</param>
/// <param name="known">The incarnations in the order first seen. The last entry of a datacenter is its current incarnation.</param>
/// <param name="joining">The datacenters whose current folder last reported that it is joining.</param>
internal sealed class KnownIncarnations(PeerIdentity own, ImmutableArray<Founder> known, ImmutableHashSet<DatacenterId> joining)
{
    public ImmutableArray<Founder> Known => known;

    public ImmutableArray<MemberIncarnation> Members { get; } =
    [
        .. known.GroupBy(member => member.Datacenter).OrderBy(group => group.Key).Select(group =>
        {
            var incarnations = group.Select(member => member.Incarnation).ToList();
            return new MemberIncarnation(group.Key, incarnations[^1], joining.Contains(group.Key), [.. incarnations.SkipLast(1)]);
        }),
    ];

    public static KnownIncarnations Of(FormationRecord record) =>
        new(record.ToIdentity(), record.Phase == FormationPhase.Empty ? [] : record.Known, record.Phase == FormationPhase.Joining ? [record.Datacenter] : []);

    /// <summary>
    /// Returns the known incarnations at the moment a folder forms or joins its store: the founders, and the folder itself if it is not one of them.
    /// </summary>
    public static ImmutableArray<Founder> FirstKnown(ImmutableArray<Founder> founders, PeerIdentity own)
    {
        var self = new Founder(own.Datacenter, own.Incarnation);
        return founders.Contains(self) ? founders : founders.Add(self);
    }

    /// <summary>The incarnation that has replaced the peer's; null if none has.</summary>
    public ulong? FindRetired(PeerIdentity peer) =>
        Members.FirstOrDefault(member => member.Datacenter == peer.Datacenter) is { } member && member.Previous.Contains(peer.Incarnation)
            ? member.Current
            : null;

    /// <summary>Records the identities that the peers have announced.</summary>
    /// <returns>The updated book, or null if nothing changed.</returns>
    public KnownIncarnations? Learn(IEnumerable<PeerIdentity> peers)
    {
        var (newKnown, newJoining) = (known, joining);
        foreach (var peer in peers.Where(peer => peer.HoldsStore && peer.StoreId == own.StoreId).OrderBy(peer => peer.Datacenter))
        {
            var entry = new Founder(peer.Datacenter, peer.Incarnation);
            newKnown = newKnown.Contains(entry) ? newKnown : Bound(newKnown.Add(entry), peer.Datacenter);
            newJoining = peer.Phase == FormationPhase.Joining ? newJoining.Add(peer.Datacenter) : newJoining.Remove(peer.Datacenter);
        }

        var isSame = newJoining.SetEquals(joining) && newKnown.AsSpan().SequenceEqual(known.AsSpan());
        return isSame ? null : new KnownIncarnations(own, newKnown, newJoining);
    }

    private static ImmutableArray<Founder> Bound(ImmutableArray<Founder> known, DatacenterId datacenter)
    {
        var excess = known.Count(member => member.Datacenter == datacenter) - (MemberIncarnation.MaxPrevious + 1);
        return excess <= 0 ? known : known.RemoveAt(known.IndexOf(known.First(member => member.Datacenter == datacenter)));
    }
}
