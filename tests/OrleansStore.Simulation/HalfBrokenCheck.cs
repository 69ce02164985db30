using OrleansStore.Service.Memory;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation;

/// <summary>Gives one silo of a healed store a lasting fault. Every ready silo must then serve its callers, also after an approved stop.</summary>
internal sealed class HalfBrokenCheck(SimCluster cluster, SimLiveness liveness)
{
    private static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _repaired = new();

    public void Run()
    {
        var (victim, other) = (cluster.Any(), cluster.Any());
        cluster.Nemesis.Note($"dc{victim.Number} has {Break(victim, other)} from now on");

        // Only work reveals a fault of a disk. These requests may still fail.
        var noticedAt = cluster.World.Time + NoticeTime;
        _ = liveness.FindUnanswered([victim]);
        cluster.World.Poll(() => cluster.World.Time >= noticedAt, NoticeTime);
        Require("a ready silo beside a half-broken one");

        var stopping = cluster.Any();
        var isApproved = cluster.Machines.AdviseStop(stopping.Number).IsSafe;
        cluster.Reached($"stop {(isApproved ? "approved" : "refused")} beside a half-broken silo");
        if (isApproved)
        {
            cluster.Machines.Cut(stopping.Number);
            cluster.World.RunFor(NoticeTime / 2);
            Require($"after the approved stop of dc{stopping.Number}, a ready silo", stopping);
        }

        victim.Hang = null;
        _repaired.SetResult();
        cluster.Nemesis.Heal([]);
    }

    private string Break(SimDatacenter victim, SimDatacenter other)
    {
        switch (cluster.World.Random.Next(4))
        {
            case 0 when victim != other:
                cluster.Machines.Network.Cut(victim.Id, other.Id);
                return $"no line to dc{other.Number}";
            case 1:
                victim.FillMemory(MemoryState.Critical);
                return "no memory";
            default:
                victim.Hang = _repaired.Task;
                return "a hung disk";
        }
    }

    private void Require(string subject, SimDatacenter? stopped = null)
    {
        var ready = cluster.Datacenters.Where(each => each != stopped && each.Store is { NotReadyReason: null }).ToList();
        if ((ready.Count == 0 ? "does not exist" : liveness.FindUnanswered(ready)) is { } failure)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.Liveness, $"{subject} {failure}"));
        }
    }
}
