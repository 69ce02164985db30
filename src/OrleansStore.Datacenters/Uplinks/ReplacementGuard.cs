using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Keeps an empty folder from replacing that of a silo while the store needs the former one. Used on the links' scheduler.</summary>
/// <remarks>
/// A folder joins as soon as a member connects to it, and its predecessor is then refused for good. A volume that was not mounted must not have that effect.
/// The check is that of <c>ok-to-stop</c>. It takes a round trip, so the first attempt to connect only starts it.
/// <para>The first folder of a silo is exempt, so that it can relieve a store whose moves are stuck. All members must confirm that they know no earlier
/// one.</para>
/// </remarks>
internal sealed class ReplacementGuard(StoreFormation formation, BucketSilo buckets)
{
    // Longer than the pause after a refusal, so that the next attempt finds the result.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly Dictionary<SiloId, Check> _checks = [];

    /// <summary>Returns the reason why a peer must not connect yet, or null if it may.</summary>
    public Goodbye? FindObjection(PeerIdentity peer)
    {
        if (peer.HoldsStore || !formation.Own.HoldsStore || FindKnown(peer)?.Current == peer.Incarnation)
        {
            return null;
        }

        if (!_checks.TryGetValue(peer.Datacenter, out var check) || !IsCurrent(check, peer))
        {
            check = Begin(peer);
        }

        if (!check.Advice.IsCompleted || check.Advice.IsCanceled)
        {
            return new Goodbye(IsRefusal: false, $"{peer.Name} has an empty folder, and the store is checking that it can do without the former one");
        }

        var (loss, isKnownSuccessor) = check.Advice.GetAwaiter().GetResult();
        var advice = new AcceptorCheck(buckets, formation.Acceptors, IsRunning).AddTo(loss, peer.Datacenter);
        if (advice.IsSafe)
        {
            return null;
        }

        Begin(peer);
        return loss.IsSafe ? Postpone($"{peer.Name} has an empty folder, which cannot replace the former one yet. {advice.Obstacles[0].Text}")
            : isKnownSuccessor ? Describe(peer.Name, advice)
            : Postpone($"{peer.Name} has an empty folder, and waits until all other silos have confirmed that it replaces none with the last copy of writes");

        static Goodbye Postpone(string reason) => new(IsRefusal: false, reason);
    }

    private static Goodbye Describe(string name, StopAdvice advice)
    {
        var lasting = advice.Obstacles.FirstOrDefault(static obstacle => obstacle.Code == StopObstacle.TooFewReplicas);
        var remedy = lasting is null
            ? "or wait for the other voters"
            : "or, if that is lost, save what is left and delete their keyspaces with --force, as the runbook describes";
        return new Goodbye(
            IsRefusal: lasting is not null,
            $"{name} has an empty folder, and its former one may hold the last copy of writes. {(lasting ?? advice.Obstacles[0]).Text} " +
            $"Start {name} with its data, {remedy}");
    }

    // Two empty folders must not wait for each other, because all silos together can change the topology.
    private bool IsRunning(SiloId silo) => buckets.IsReachable(silo) || (_checks.TryGetValue(silo, out var check) && IsWaiting(check, silo));

    private bool IsWaiting(Check check, SiloId silo) =>
        buckets.Now - check.BeganAt < MaxAge && buckets.Topology.Members.Current(silo).Incarnation != check.Incarnation;

    private MemberIncarnation? FindKnown(PeerIdentity peer) => formation.Members.FirstOrDefault(member => member.Datacenter == peer.Datacenter);

    /// <summary>A silo's first folder replaces nothing. The other members must confirm that, because this one may have missed a predecessor.</summary>
    private async Task<Verdict> AdviseAsync(PeerIdentity peer)
    {
        // A folder that still joins may not have met the members that could tell.
        var members = formation.Members.Select(static member => member.Datacenter).Intersect(formation.Topology.LivingSilos().Select(static silo => silo.Id));
        var isFirst = FindKnown(peer) is not null ? false
            : formation.Own.Phase != FormationPhase.Member ? null
            : await FolderSurvey.IsFirstAsync(buckets, ReplicaId.Create(peer.Datacenter.Value, peer.Incarnation), members);
        return new Verdict(isFirst == true ? new StopAdvice(0, [], []) : await buckets.AdviseLossAsync(peer.Datacenter), IsKnownSuccessor: isFirst == false);
    }

    // A new topology may have deleted the keyspaces that were in the way.
    private bool IsCurrent(Check check, PeerIdentity peer) =>
        check.Incarnation == peer.Incarnation && buckets.Now - check.BeganAt < MaxAge
        && (check.Epoch == buckets.Epoch || check.Advice is not { IsCompletedSuccessfully: true, Result.Loss.IsSafe: false });

    private Check Begin(PeerIdentity peer) =>
        _checks[peer.Datacenter] = new Check(peer.Incarnation, buckets.Epoch, buckets.Now, AdviseAsync(peer));

    private sealed record Check(ulong Incarnation, Epoch Epoch, MonotonicTime BeganAt, Task<Verdict> Advice);

    private sealed record Verdict(StopAdvice Loss, bool IsKnownSuccessor);
}
