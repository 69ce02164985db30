using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Wire;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Loses, repeats and reorders the messages of the buckets before they enter the production links.</summary>
/// <remarks>Connections do so only when they break, which is too rare to test the protocols well.</remarks>
internal sealed class LossyLinks(SimCluster cluster, SimDatacenter owner, IPeerLinks inner) : IPeerLinks
{
    private static readonly TimeSpan LongRoundTrip = TimeSpan.FromMilliseconds(400);

    private readonly VirtualProcess _process = owner.Process;

    public string? OwnClock => owner.ClockComplaint ?? inner.OwnClock;

    public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        if (!cluster.IsHostile || inner.StateOf(to) != LinkState.Up)
        {
            return inner.TrySend(to, linkClass, payload);
        }

        var (world, faults) = (cluster.World, cluster.Faults);
        var isLost = world.Random.Next(1000) < faults.LossPerMille;
        cluster.Checks.States.ObserveMessage(owner, to, payload, isLost);

        // Links deliver at most once, and the answers to requests rely on that. Raft tolerates duplicates.
        var isRepeated = world.Random.Next(1000) < faults.DuplicatePerMille && PayloadHeader.Read(payload).Kind != WireKind.Request;
        var (bytes, receiver) = (payload.ToArray(), cluster[to.Value].Process);
        for (var copies = isLost ? 0 : isRepeated ? 2 : 1; copies > 0; copies--)
        {
            // A message never reaches a later process than the one for which it was encoded.
            var delay = TimeSpan.FromMilliseconds(world.Random.Next(faults.MaxDelayMs));
            world.After(delay, () => _ = receiver.IsDead || inner.TrySend(to, linkClass, bytes), _process);
        }

        return true;
    }

    // Each datacenter in turn reports long round trips, so that the timers of a group differ and change.
    public TimeSpan PeakRoundTripOf(DatacenterId peer) =>
        cluster.IsHostile && ((cluster.World.Time.Seconds / 3) + owner.Number) % 4 == 0 ? LongRoundTrip : inner.PeakRoundTripOf(peer);

    public LinkState StateOf(DatacenterId peer) => inner.StateOf(peer);

    public void ReportCondition(DatacenterCondition own) => inner.ReportCondition(own);

    public DatacenterCondition ConditionOf(DatacenterId peer) => inner.ConditionOf(peer);

    public IReadOnlyList<LinkStatus> Status() => inner.Status();
}
