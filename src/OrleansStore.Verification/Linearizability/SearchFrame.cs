namespace OrleansStore.Verification.Linearizability;

/// <summary>One position in the partial order that the search has built. It holds the last step placed and the alternatives that remain to be tried.</summary>
/// <param name="parent">The previous frame; null at the start.</param>
/// <param name="step">The step placed at this position; null at the start.</param>
/// <param name="state">The state after it.</param>
/// <param name="candidates">The decided steps that may come next. After an uncertain step, this is only the step for which it was placed.</param>
/// <param name="firstByRevision">The first step in the order of revisions that has not been placed.</param>
/// <param name="detours">The number of uncertain steps that precede decided steps that are valid without them.</param>
internal sealed class SearchFrame(SearchFrame? parent, Step? step, ComponentState state, Step[] candidates, int firstByRevision, int detours)
{
    public SearchFrame? Parent => parent;

    public Step? Step => step;

    public ComponentState State => state;

    public Step[] Candidates => candidates;

    public int FirstByRevision => firstByRevision;

    public int Detours => detours;

    /// <summary>The number of uncertain steps at the end of the order.</summary>
    public int Run { get; } = step is { Kind: StepKind.Uncertain } ? parent!.Run + 1 : 0;

    /// <summary>For an uncertain step, the lowest revision that it can have.</summary>
    public ulong LeastRevision { get; init; }

    /// <summary>Whether the current candidate is valid even without uncertain steps before it.</summary>
    public bool IsDetour { get; set; }

    /// <summary>The number of candidates that have been tried on their own.</summary>
    public int Tried { get; set; }

    /// <summary>
    /// The progress of the attempts with uncertain steps: the number of finished candidates, and the number of uncertain steps tried for the current one.
    /// </summary>
    public int Helped { get; set; }

    /// <inheritdoc cref="Helped"/>
    public int HelpersTried { get; set; }

    /// <summary>Whether the last step is an uncertain one, which a later step must make use of.</summary>
    public bool IsPending => step is { Kind: StepKind.Uncertain };
}
