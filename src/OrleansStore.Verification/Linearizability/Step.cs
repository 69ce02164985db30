using OrleansStore.Verification.Histories;

namespace OrleansStore.Verification.Linearizability;

/// <summary>One operation of a component in the form that the search works on.</summary>
internal sealed record Step
{
    public required StepKind Kind { get; init; }

    public required ClientOperation Operation { get; init; }

    /// <summary>The distinct keys that the step reads, tests or changes.</summary>
    public required int[] Keys { get; init; }

    public Condition[] Conditions { get; init; } = [];

    public Change[] Changes { get; init; } = [];

    /// <summary>The index of the failed condition that a rejected transaction reported; null if it reported none.</summary>
    public int? FailedCondition { get; init; }

    /// <summary>The content that a read observed; 0 for no record.</summary>
    public int Content { get; init; }

    /// <summary>The modify revision that a read observed; 0 if unknown.</summary>
    public ulong RecordRevision { get; init; }

    /// <summary>The bucket's revision in the response; 0 if unknown.</summary>
    public ulong Revision { get; init; }

    /// <summary>The position in the component. Decided steps come before uncertain ones, and each group is ordered by begin time.</summary>
    public int Index { get; set; }

    /// <summary>The equivalence class of interchangeable uncertain steps; 0 for a step that belongs to no class.</summary>
    public int Class { get; set; }

    public TimeSpan Begin => Operation.Begin;

    /// <summary>The latest time at which the step can have taken effect; the maximum time for an uncertain step.</summary>
    public required TimeSpan End { get; init; }

    /// <summary>
    /// Whether the step is known to have changed a record, so that it created its revision. A transaction that finds nothing to delete does not count as
    /// applied.
    /// </summary>
    public bool IsChange => Kind == StepKind.Applied && Changes.Length > 0;

    public bool Touches(Step other) => Array.Exists(Keys, key => Array.IndexOf(other.Keys, key) >= 0);

    public bool ChangesAny(int[] keys) => HasEffect && Array.Exists(Changes, change => Array.IndexOf(keys, change.Key) >= 0);

    public bool ChangesAllOf(Step other) => HasEffect && Array.TrueForAll(other.Changes, theirs => Array.Exists(Changes, change => change.Key == theirs.Key));

    // A transaction that was rejected, or found nothing to delete, requested changes but did not make them.
    private bool HasEffect => Kind is StepKind.Applied or StepKind.Uncertain;
}
