using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Where the blocks of a keyspace belong.</summary>
/// <param name="Copies">The number of copies in the synchronous datacenters together.</param>
/// <param name="Synchronous">The datacenters over which these copies are spread; at least one.</param>
/// <param name="Asynchronous">The datacenters that each hold one further copy.</param>
/// <param name="Witness">The datacenter that stands in while a synchronous one is away, if there is one.</param>
internal sealed record CopyPolicy(
    int Copies, ImmutableArray<DatacenterId> Synchronous, ImmutableArray<DatacenterId> Asynchronous, DatacenterId Witness = default)
{
    /// <summary>The number of copies in all datacenters.</summary>
    public int AllCopies => Copies + Asynchronous.Length;

    /// <summary>The number of intact copies that must stay within reach when a datacenter stops: a write's majority, but never all of several copies.</summary>
    public int SafeCopies => Math.Clamp((Copies / 2) + 1, 1, Math.Max(1, Copies - 1));

    /// <summary>Returns the policy of a keyspace, or null if the topology does not have it.</summary>
    public static CopyPolicy? Of(Topology topology, KeyspaceId id)
    {
        var keyspace = topology.Keyspaces.FirstOrDefault(each => each.Id == id);
        if (id != KeyspaceId.Default && keyspace is not { State: KeyspaceState.Active })
        {
            return null;
        }

        var (layout, copies) = (keyspace?.Layout ?? KeyspaceLayout.Ring, topology.RulesOf(keyspace).FileCopies);
        return layout.IsRing
            ? new CopyPolicy(copies > 0 ? copies : topology.Goal.ReplicasPerBucket, [.. topology.Goal.Datacenters.Select(static each => each.Id)], [])
            : new CopyPolicy(copies > 0 ? copies : layout.Synchronous.Length, layout.Synchronous, layout.Asynchronous, layout.Witness);
    }

    /// <summary>Whether copies belong in a datacenter permanently.</summary>
    public bool Includes(DatacenterId datacenter) => Synchronous.Contains(datacenter) || Asynchronous.Contains(datacenter);

    /// <summary>Counts how many of the <see cref="Copies"/> some disks provide. A datacenter cannot provide more than its even share.</summary>
    public int CountProvided(IEnumerable<KnownDisk> disks)
    {
        var (share, remainder) = Math.DivRem(Copies, Synchronous.Length);
        var counts = disks.DistinctBy(static disk => disk.Id).Where(disk => Synchronous.Contains(disk.Datacenter))
            .CountBy(static disk => disk.Datacenter).Select(static count => count.Value).ToList();
        return counts.Sum(count => Math.Min(count, share)) + Math.Min(remainder, counts.Count(count => count > share));
    }
}
