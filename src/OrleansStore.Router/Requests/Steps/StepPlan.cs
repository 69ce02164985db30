using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>One branch of a caller's transaction as guards and operations on records.</summary>
/// <remarks>The pins, which hold while the reads of the plan are current, come first. So a guard of the caller is reported only for a valid plan.</remarks>
internal sealed class StepPlan
{
    private readonly OrderedDictionary<(string?, StoreKey), Guard> _pins = [];
    private readonly List<(Guard Guard, int Index)> _conditions = [];
    private readonly OrderedDictionary<(string?, StoreKey), Operation> _jobWrites = [];

    /// <summary>The operations on records, files and documents, in the order of the caller's steps.</summary>
    public List<Operation> Fixed { get; } = [];

    public List<Operation> Operations => [.. Fixed, .. _jobWrites.Values];

    public List<Guard> Guards => [.. _pins.Values, .. _conditions.Select(static each => each.Guard)];

    /// <summary>Requires that a key is as it was read.</summary>
    public void Pin(string? keyspace, StoreKey key, StoreRecord? record) => Pin(JobChanges.Unchanged(key, record).In(keyspace));

    /// <summary>Adds a pin. One on a revision replaces one on the existence of the same key.</summary>
    public void Pin(Guard guard)
    {
        if (!_pins.TryGetValue((guard.Keyspace, guard.Key), out var earlier) || (earlier.Kind, guard.Kind) is (GuardKind.Exists, GuardKind.RevisionIn))
        {
            _pins[(guard.Keyspace, guard.Key)] = guard.As(StepRole.Planned);
        }
    }

    /// <summary>Adds the translation of a guard of the caller.</summary>
    public void Require(Guard guard, int index) => _conditions.Add((guard, index));

    /// <summary>Replaces the caller's guards, apart from locks, by guards that hold only while one of them fails.</summary>
    public void Invert(IEnumerable<Guard> proof)
    {
        _conditions.RemoveAll(static each => each.Guard.Kind != GuardKind.HoldsLock);
        _conditions.AddRange(proof.Select(static guard => (guard, -1)));
    }

    /// <summary>Adds a change of a queue, which replaces an earlier one of the same key.</summary>
    public void WriteJob(Operation write) => _jobWrites[(write.Keyspace, write.Key)] = write.As(StepRole.Planned);

    /// <summary>Returns the index of the caller's guard at a position of <see cref="Guards"/>; null if its failure means that the plan is outdated.</summary>
    public int? CallersIndexOf(int? position) =>
        position - _pins.Count is >= 0 and int at && at < _conditions.Count && _conditions[at].Index is >= 0 and var index ? index : null;
}
