using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Files.Transfer;

/// <summary>Where a write puts the copies of a block, and how many of them it waits for. Asynchronous datacenters get theirs from the keeper.</summary>
/// <param name="Datacenters">The datacenters that normally get copies.</param>
/// <param name="Witness">The datacenter that gets a copy only if too few of the others do, or <see cref="DatacenterId.None"/>.</param>
/// <param name="Copies">The number of copies to write.</param>
/// <param name="Voters">The number of voters of the keyspace.</param>
internal sealed record WritePolicy(ImmutableArray<DatacenterId> Datacenters, DatacenterId Witness, int Copies, int Voters)
{
    /// <summary>The number of datacenters that must have synced a copy.</summary>
    public int RequiredDatacenters => Math.Min((Voters / 2) + 1, Copies);

    /// <summary>The number of copies that must be synced.</summary>
    public int RequiredCopies => Voters == 1 ? (Copies / 2) + 1 : RequiredDatacenters;

    /// <summary>The most copies in one datacenter. A datacenter that is away is not made up for inside the others.</summary>
    public int MaxCopiesPerDatacenter => (Copies + Datacenters.Length - 1) / Datacenters.Length;

    /// <exception cref="StoreException">The keyspace does not exist.</exception>
    public static WritePolicy Of(Topology topology, KeyspaceId id)
    {
        var keyspace = Find(topology, id);
        var copies = topology.RulesOf(keyspace).FileCopies;
        if (keyspace?.Layout is { IsRing: false } layout)
        {
            return new WritePolicy(layout.Synchronous, layout.Witness, copies > 0 ? copies : layout.Synchronous.Length, layout.VoterCount);
        }

        var voters = topology.Goal.ReplicasPerBucket;
        return new WritePolicy([.. topology.Goal.Datacenters.Select(static each => each.Id)], DatacenterId.None, copies > 0 ? copies : voters, voters);
    }

    /// <summary>Returns a keyspace, or null for the default one.</summary>
    /// <exception cref="StoreException">The keyspace does not exist.</exception>
    public static Keyspace? Find(Topology topology, KeyspaceId id) => id == KeyspaceId.Default
        ? null
        : topology.Keyspaces.FirstOrDefault(keyspace => keyspace.Id == id)
            ?? throw new StoreException(ErrorCode.KeyspaceNotFound, "The keyspace was deleted during the request.");

    /// <summary>Returns whether copies in these datacenters, one entry for each, are enough.</summary>
    public bool IsMetBy(IReadOnlyCollection<DatacenterId> copies) => copies.Count >= RequiredCopies && copies.Distinct().Count() >= RequiredDatacenters;
}
