using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Writes;

/// <summary>Collects edits of one node whose combined write has the same effect as writing them in order. It does no IO.</summary>
/// <remarks>A check that turns critical ends sessions even if the next edit restores it. So only one edit of a batch may touch each check.</remarks>
/// <param name="node">The folded name of the node.</param>
/// <param name="before">Its state before the first edit.</param>
internal sealed class EditBatch(string node, NodeState before)
{
    // A renewal ends one lease and writes one record.
    private const int StepsPerRenewal = 2;

    private static readonly Dictionary<string, LeaseId> NoLeases = [];

    private readonly HashSet<string> _checks = [];
    private int _steps;
    private long _bytes;

    /// <summary>The state after all edits.</summary>
    public NodeState After { get; private set; } = before;

    /// <summary>The edits, in their order.</summary>
    public List<PendingEdit> Edits { get; } = [];

    /// <summary>Adds an edit that leads from <see cref="After"/> to the next state. The first one always fits.</summary>
    /// <exception cref="StoreException">An item is too large.</exception>
    public bool TryAdd(PendingEdit edit, NodeState next)
    {
        var change = new OrderedTransaction(NodeSteps.Between(node, After, next, NoLeases));
        var steps = _steps + change.Steps.Length + (StepsPerRenewal * edit.Renewed.Length);
        var bytes = _bytes + change.Bytes;
        var checks = After.Checks.Keys.Union(next.Checks.Keys)
            .Where(id => !ReferenceEquals(After.Checks.GetValueOrDefault(id), next.Checks.GetValueOrDefault(id))).Concat(edit.Renewed).ToList();
        if (Edits.Count > 0 && (edit.NeedsOwnWrite || Edits[0].NeedsOwnWrite || After.Node is null || next.Node is null || _checks.Overlaps(checks)
            || steps > OrderedTransaction.MaxSteps / 2 || bytes > StoreLimits.MaxTransactionBytes / 2))
        {
            return false;
        }

        (After, _steps, _bytes) = (next, steps, bytes);
        _checks.UnionWith(checks);
        Edits.Add(edit);
        return true;
    }
}
