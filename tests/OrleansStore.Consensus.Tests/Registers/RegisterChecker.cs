using OrleansStore.Consensus.Registers;
using OrleansStore.Consensus.Tests.Simulation;

namespace OrleansStore.Consensus.Tests.Registers;

/// <summary>Sees everything that every datacenter holds and tells, and knows what must never happen.</summary>
internal sealed class RegisterChecker
{
    private readonly Dictionary<Epoch, RegisterValue> _values = [];
    private readonly Dictionary<(Epoch Epoch, Ballot Ballot), HashSet<ReplicaId>> _accepted = [];
    private readonly Dictionary<ReplicaId, RegisterState> _told = [];
    private readonly HashSet<ReplicaId> _lost = [];
    private readonly int _datacenters;

    public RegisterChecker(RegisterState founding, int datacenters) =>
        (Latest, _values[founding.Epoch], _datacenters) = (founding.Epoch, founding.Value, datacenters);

    /// <summary>The latest epoch that any datacenter has gone over to.</summary>
    public Epoch Latest { get; private set; }

    public RegisterValue ValueOf(Epoch epoch) => _values[epoch];

    /// <summary>A datacenter holds this, in memory at least.</summary>
    public void OnState(ReplicaId id, RegisterState state)
    {
        if (!_values.TryGetValue(state.Epoch, out var value))
        {
            RequireQuorum(state.Epoch, id);
            _values[state.Epoch] = state.Value;
            Latest = state.Epoch > Latest ? state.Epoch : Latest;
        }
        else if (!value.Equals(state.Value))
        {
            throw Violation("Topology", $"epoch {state.Epoch} has two values; {id} holds the second");
        }
    }

    /// <summary>The disk of an incarnation is gone.</summary>
    public void OnLost(ReplicaId id) => _lost.Add(id);

    /// <summary>The disk of a datacenter holds this.</summary>
    public void OnDurable(ReplicaId id, RegisterState state)
    {
        if (state.Accepted is null)
        {
            return;
        }

        var acceptors = _accepted.TryGetValue((state.Epoch, state.AcceptedAt), out var known) ? known : _accepted[(state.Epoch, state.AcceptedAt)] = [];
        acceptors.Add(id);
    }

    /// <summary>A datacenter tells this while its disk holds something.</summary>
    public void OnTold(ReplicaId id, RegisterState told, RegisterState disk)
    {
        if (told.IsAfter(disk))
        {
            throw Violation("Recovery", $"{id} tells {told.Promised} of epoch {told.Epoch}, but its disk has {disk.Promised} of epoch {disk.Epoch}");
        }

        if (_told.TryGetValue(id, out var last) && last.IsAfter(told))
        {
            throw Violation("Progress", $"{id} told {last.Promised} of epoch {last.Epoch}, and now {told.Promised} of epoch {told.Epoch}");
        }

        _told[id] = told;
    }

    public static SimulationViolationException Violation(string checker, string what) => new($"found by {checker}: {what}");

    private void RequireQuorum(Epoch epoch, ReplicaId id)
    {
        var before = new Epoch(epoch.Value - 1);
        if (!_values.TryGetValue(before, out var chooser))
        {
            throw Violation("Topology", $"{id} is in epoch {epoch}, and nobody was in {before}");
        }

        // Said of whole incarnations: one that was wiped has accepted nothing.
        var isOrphaned = chooser.Acceptors.Count(acceptor => !_lost.Contains(acceptor)) <= chooser.Acceptors.Length / 2;
        if (!_accepted.Any(pair => pair.Key.Epoch == before
            && (pair.Value.Count(chooser.Acceptors.Contains) > chooser.Acceptors.Length / 2
                || (isOrphaned && pair.Value.DistinctBy(static each => each.Datacenter).Count() == _datacenters))))
        {
            throw Violation(
                "QuorumDurability",
                $"{id} is in epoch {epoch}, which no majority of the acceptors of {before} has accepted, nor all datacenters in their place");
        }
    }
}
