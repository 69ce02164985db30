using System.Text;
using OrleansStore.Verification.Histories;

namespace OrleansStore.Verification.Linearizability;

/// <summary>A subset of a history that has no valid linearization.</summary>
/// <remarks>
/// Every fact in a counterexample was observed. Shrinking removes facts (an operation, a revision, or the acknowledgement of a write) and never adds or changes
/// one. The remainder is therefore a violation by itself, regardless of what else happened.
/// </remarks>
/// <param name="Operations">The contradictory operations, ordered by begin time. Removing any further fact makes them linearizable, as far as the shrinking
/// limit allowed that to be tested.</param>
/// <param name="Explained">The longest valid order that the search found for a subset of the operations.</param>
/// <param name="Stuck">The operations of which one had to come next, although none could.</param>
/// <param name="Context">All operations of the component, ordered by begin time.</param>
public sealed record Counterexample(
    IReadOnlyList<ClientOperation> Operations,
    IReadOnlyList<ClientOperation> Explained,
    IReadOnlyList<ClientOperation> Stuck,
    IReadOnlyList<ClientOperation> Context)
{
    /// <summary>Formats the counterexample as lines of text.</summary>
    public override string ToString()
    {
        var text = new StringBuilder($"not linearizable: {Operations.Count} of {Context.Count} operations on these keys contradict each other\n");
        foreach (var operation in Operations)
        {
            text.Append("  ").Append(OperationText.Describe(operation)).Append('\n');
        }

        text.Append("explained, in this order:\n");
        foreach (var operation in Explained)
        {
            text.Append("  ").Append(OperationText.Describe(operation)).Append('\n');
        }

        text.Append("one of these must come next, but none can:\n");
        foreach (var operation in Stuck)
        {
            text.Append("  ").Append(OperationText.Describe(operation)).Append('\n');
        }

        return text.ToString();
    }
}
