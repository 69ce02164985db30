using System.Collections.Immutable;
using OrleansStore.Indexes;

namespace OrleansStore;

/// <summary>The result of a write. Immutable.</summary>
/// <param name="Status">The status of the request.</param>
/// <param name="Revision">
/// For <see cref="WriteStatus.Applied"/>, the revision of the changes, or the current revision if nothing changed. For other results of the state machine, the
/// bucket's revision when the request was decided. Otherwise <see cref="Revision.None"/>.
/// </param>
public sealed record WriteResult(WriteStatus Status, Revision Revision)
{
    private readonly RareMembers _rare = RareMembers.None;

    /// <summary>The index of the first guard that failed; null unless the status is <see cref="WriteStatus.PreconditionFailed"/>.</summary>
    public int? FailedGuard { get => _rare.FailedGuard; init => _rare = value == FailedGuard ? _rare : _rare with { FailedGuard = value }; }

    /// <summary>
    /// One outcome per operation, in their order; empty unless the status is <see cref="WriteStatus.Applied"/> or <see cref="WriteStatus.NotFound"/>.
    /// </summary>
    public ImmutableArray<OperationOutcome> Operations { get; init; } = [];

    /// <summary>Whether the guards held; false if the second branch of the transaction was applied instead.</summary>
    public bool Succeeded { get; init; } = true;

    /// <summary>The results of reads and increments, one element per operation; empty if the transaction has no such steps.</summary>
    public ImmutableArray<StepResult> Steps { get => _rare.Steps; init => _rare = value == Steps ? _rare : _rare with { Steps = value }; }

    /// <summary>
    /// The index of the step that could not be performed; null unless the status is <see cref="WriteStatus.OutOfRange"/> or
    /// <see cref="WriteStatus.NotANumber"/>.
    /// </summary>
    public int? FailedStep { get => _rare.FailedStep; init => _rare = value == FailedStep ? _rare : _rare with { FailedStep = value }; }

    /// <summary>The number of full replicas that had stored the write durably when it was acknowledged; 0 if unknown.</summary>
    public int DurableCopies { get; init; }

    /// <summary>The suggested delay before a retry, counted from the response; null if there is no suggestion.</summary>
    public TimeSpan? RetryAfter { get => _rare.RetryAfter; init => _rare = value == RetryAfter ? _rare : _rare with { RetryAfter = value }; }

    /// <summary>The memory of the process that refused the write; null unless the status is <see cref="WriteStatus.MemoryFull"/>.</summary>
    public MemoryUsage? Memory { get => _rare.Memory; init => _rare = value == Memory ? _rare : _rare with { Memory = value }; }

    /// <summary>
    /// The expiry time of the record that a single put wrote; null if the record has no expiry, no longer exists, or the response omits the time.
    /// </summary>
    public WallTime? ExpiresAt { get => _rare.ExpiresAt; init => _rare = value == ExpiresAt ? _rare : _rare with { ExpiresAt = value }; }

    /// <summary>The results of the steps of an ordered transaction that was applied or whose steps failed; otherwise null.</summary>
    internal OrderedResult? Ordered { get; init; }

    /// <summary>Why a write was refused as a duplicate or as invalid; null for other results, and if the details are no longer known.</summary>
    internal IndexRefusal? Refusal { get => _rare.Refusal; init => _rare = value == Refusal ? _rare : _rare with { Refusal = value }; }

    /// <summary>The encoded claims that a write needs, or the encoded result of a step on indexes. It never leaves the store.</summary>
    internal byte[]? IndexData { get => _rare.IndexData; init => _rare = value == IndexData ? _rare : _rare with { IndexData = value }; }

    /// <summary>The <see cref="Intent.Note"/> of the plan that was applied, which may be that of an earlier attempt; null for other writes.</summary>
    internal byte[]? Note { get => _rare.Note; init => _rare = value == Note ? _rare : _rare with { Note = value }; }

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
        Ordered == other.Ordered &&
        Refusal == other.Refusal &&
        IndexData.AsSpan().SequenceEqual(other.IndexData) &&
        Note.AsSpan().SequenceEqual(other.Note) &&
        Operations.AsSpan().SequenceEqual(other.Operations.AsSpan()) &&
        Steps.AsSpan().SequenceEqual(other.Steps.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked(((int)Status * 397) ^ (int)Revision.Value ^ (Operations.Length << 16));

    /// <summary>The members that the result of a plain write lacks. They are kept apart, because every replica creates such a result.</summary>
    private sealed record RareMembers
    {
        public static readonly RareMembers None = new();

        public int? FailedGuard { get; init; }

        public int? FailedStep { get; init; }

        public ImmutableArray<StepResult> Steps { get; init; } = [];

        public TimeSpan? RetryAfter { get; init; }

        public MemoryUsage? Memory { get; init; }

        public WallTime? ExpiresAt { get; init; }

        public IndexRefusal? Refusal { get; init; }

        public byte[]? IndexData { get; init; }

        public byte[]? Note { get; init; }
    }
}
