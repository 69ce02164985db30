using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The result of a write. Immutable.</summary>
/// <param name="Status">The status of the request.</param>
/// <param name="Revision">
/// For <see cref="WriteStatus.Applied"/>, the revision of the changes, or the current revision if nothing changed. For other results of the state machine, the
/// bucket's revision when the request was decided. Otherwise <see cref="Revision.None"/>.
/// </param>
public sealed record WriteResult(WriteStatus Status, Revision Revision)
{
    /// <summary>The index of the first guard that failed; null unless the status is <see cref="WriteStatus.PreconditionFailed"/>.</summary>
    public int? FailedGuard { get; init; }

    /// <summary>
    /// One outcome per operation, in their order; empty unless the status is <see cref="WriteStatus.Applied"/> or <see cref="WriteStatus.NotFound"/>.
    /// </summary>
    public ImmutableArray<OperationOutcome> Operations { get; init; } = [];

    /// <summary>Whether the guards held; false if they did not and the other branch of the transaction was performed.</summary>
    public bool Succeeded { get; init; } = true;

    /// <summary>What steps that read or compute gave, one element per operation; empty if the transaction has none.</summary>
    public ImmutableArray<StepResult> Steps { get; init; } = [];

    /// <summary>
    /// The index of the step that could not be performed; null unless the status is <see cref="WriteStatus.OutOfRange"/> or
    /// <see cref="WriteStatus.NotANumber"/>.
    /// </summary>
    public int? FailedStep { get; init; }

    /// <summary>How many full copies held the write durably when it was answered; 0 if that is not known.</summary>
    public int DurableCopies { get; init; }

    /// <summary>The suggested delay before a retry, counted from the response; null if there is no suggestion.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The memory of the process that refused the write; null unless the status is <see cref="WriteStatus.MemoryFull"/>.</summary>
    public MemoryUsage? Memory { get; init; }

    /// <summary>
    /// When the record ends that a transaction of one put has written; null if it does not, where it is there no longer, and where the answer does not say.
    /// </summary>
    public WallTime? ExpiresAt { get; init; }

    /// <summary>Compares all members, the outcomes one by one.</summary>
    public bool Equals(WriteResult? other) =>
        other is not null &&
        Status == other.Status &&
        Revision == other.Revision &&
        FailedGuard == other.FailedGuard &&
        FailedStep == other.FailedStep &&
        Succeeded == other.Succeeded &&
        DurableCopies == other.DurableCopies &&
        RetryAfter == other.RetryAfter &&
        Memory == other.Memory &&
        ExpiresAt == other.ExpiresAt &&
        Operations.AsSpan().SequenceEqual(other.Operations.AsSpan()) &&
        Steps.AsSpan().SequenceEqual(other.Steps.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked(((int)Status * 397) ^ (int)Revision.Value ^ (Operations.Length << 16));
}
