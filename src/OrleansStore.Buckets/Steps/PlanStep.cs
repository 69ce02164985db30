using System.Collections.Immutable;

namespace OrleansStore.Buckets.Steps;

/// <summary>One step of a <see cref="Plan"/>.</summary>
internal abstract record PlanStep
{
    /// <summary>The conditions without which the step fails. They see the changes of earlier steps.</summary>
    public ImmutableArray<StepCondition> Requires { get; set; } = [];

    /// <param name="Write">The key and the new record.</param>
    /// <param name="UpperFlags">The upper 32 bits of the record's flags.</param>
    /// <param name="Options">How the step treats the previous record.</param>
    /// <param name="Lease">The lease that the step must check; null if there is none, or it was checked with the guards.</param>
    public sealed record Put(Operation Write, uint UpperFlags, PutOptions Options = PutOptions.None, LeaseId? Lease = null) : PlanStep;

    public sealed record Increment(Operation Operation) : PlanStep;

    public sealed record Delete(Operation Operation) : PlanStep;

    public sealed record DeleteRange(KeyRange Range, bool ReturnsPrevious = false) : PlanStep;

    /// <summary>Deletes the first records of a range. With <paramref name="ExpiresOverdue"/>, overdue ones are reported as expired and not counted.</summary>
    public sealed record DeletePage(KeyRange Range, int Limit, bool ExpiresOverdue) : PlanStep;

    /// <summary>Reads a range, and fails if the results become too large.</summary>
    public sealed record Read(KeyRange Range, RangeQuery Query, bool SeesChanges) : PlanStep;

    /// <summary>Reads as much of a range as fits into the results, from the state before the plan. A limit of 0 counts the range.</summary>
    public sealed record ReadPage(KeyRange Range, int Limit) : PlanStep;

    /// <summary>Adds an entry to the wait queue of a lock. The entry is a record, and deleting it passes the lock to the next entry.</summary>
    public sealed record TakeLock(Operation Request) : PlanStep;

    /// <summary>Chooses a branch by the state before the plan.</summary>
    public sealed record Branch(ImmutableArray<StepCondition> Conditions, ImmutableArray<PlanStep> Then, ImmutableArray<PlanStep> Otherwise) : PlanStep;

    public sealed record Check : PlanStep;

    public sealed record EndLease(LeaseId Lease) : PlanStep;

    public sealed record EndLeasesOf(KeyRange Range) : PlanStep;

    public sealed record Compact(Revision Revision) : PlanStep;

    public sealed record LiftRevision(Revision Revision) : PlanStep;
}
