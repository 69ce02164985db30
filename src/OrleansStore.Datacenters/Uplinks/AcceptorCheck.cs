using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Checks that the store could still change its topology if a silo lost its folder.</summary>
/// <remarks>Without a majority of the acceptors, a change needs every silo. A dead silo could then not even be declared lost.</remarks>
/// <param name="local">The silo that checks.</param>
/// <param name="acceptors">The folders that vote on the next topology.</param>
/// <param name="isRunning">Whether a silo runs, with any folder.</param>
internal sealed class AcceptorCheck(BucketSilo local, ImmutableArray<ReplicaId> acceptors, Func<SiloId, bool> isRunning)
{
    /// <inheritdoc cref="Identity.Formation.AcceptorSelector.IsSpare"/>
    public static bool? IsSpare(BucketSilo local, SiloId silo)
    {
        var map = local.Placement;
        var siblings = map.Topology.Silos.Where(each => each.Id != silo && each.Datacenter == map.Topology.FindSilo(silo)?.Datacenter)
            .Select(static each => each.Id).ToArray();
        return siblings.Length == 0 ? false
            : local.Moves?.Epoch != map.Topology.Epoch ? null
            : !map.AllBuckets.Any(bucket => VotersOf(bucket).Contains(silo))
                && map.AllBuckets.Any(bucket => VotersOf(bucket).ContainsAny(siblings) || map.SilosOf(bucket).ContainsAny(siblings));

        ReadOnlySpan<SiloId> VotersOf(BucketId bucket) => local.Topology.LastKnownVoters(map, bucket);
    }

    public StopAdvice AddTo(StopAdvice advice, SiloId subject)
    {
        var silos = local.Placement.Topology.LivingSilos().Where(each => each.Id != subject).ToList();
        var others = CountReachable(local, acceptors, without: subject);
        if (!advice.IsSafe || silos.Find(each => !isRunning(each.Id)) is not { } silent || !IsAcceptor(subject) || others > acceptors.Length / 2)
        {
            return advice;
        }

        var text = $"{silent.Name} cannot be reached, and only {others} of the {acceptors.Length} silos that vote on topology changes would be left.";
        return advice with { Obstacles = [new StopObstacle(StopObstacle.Down, silent.Name, 0, text)] };
    }

    /// <summary>Counts the acceptors that can be reached and still have the folder with which they became one.</summary>
    public static int CountReachable(BucketSilo local, ImmutableArray<ReplicaId> acceptors, SiloId? without = null) => local.Placement.Topology.LivingSilos()
        .Count(each => each.Id != without && local.IsReachable(each.Id) && acceptors.Contains(local.Topology.Members.Current(each.Id)));

    private bool IsAcceptor(SiloId silo) => acceptors.Contains(local.Topology.Members.Current(silo));
}
