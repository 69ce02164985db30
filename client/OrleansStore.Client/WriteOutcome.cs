using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The outcome of a write: <see cref="Applied"/>, or <see cref="PreconditionFailed"/> if a condition that the caller gave did not hold.</summary>
/// <remarks>A write without a condition is always applied when it returns. Every failure throws, and so does an unknown outcome.</remarks>
public abstract record WriteOutcome
{
    // Only the nested types derive from this one, so that a switch over them is complete.
    private WriteOutcome(RequestId requestId) => RequestId = requestId;

    /// <summary>The id that all attempts of the write share. Pass it to <see cref="IStore.GetOutcomeAsync"/>.</summary>
    public RequestId RequestId { get; }

    /// <summary>Calls the function for the outcome and returns its result.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="applied">The write took effect.</param>
    /// <param name="preconditionFailed">A guard failed. Nothing was changed.</param>
    public T Match<T>(Func<Applied, T> applied, Func<PreconditionFailed, T> preconditionFailed)
    {
        ArgumentNullException.ThrowIfNull(applied);
        ArgumentNullException.ThrowIfNull(preconditionFailed);
        return this is Applied outcome ? applied(outcome) : preconditionFailed((PreconditionFailed)this);
    }

    /// <summary>Returns the outcome of an applied write, and throws if its condition failed.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>.</exception>
    public Applied ThrowIfNotApplied() => this as Applied ?? throw ((PreconditionFailed)this).ToException();

    internal WriteOutcome WithKeyOf(Transaction transaction) => this switch
    {
        PreconditionFailed { FailedGuard: { } guard } => WithKey(transaction.Guards.ElementAtOrDefault(guard)?.Key),

        // The store does not report which branch a failed step belongs to.
        PreconditionFailed { FailedStep: { } step } => WithKey(
            new[] { transaction.Operations, transaction.HasOtherwise ? transaction.Otherwise : [] }.Select(branch => branch.ElementAtOrDefault(step))
                .Where(static each => each?.Kind == OperationKind.Increment).Select(static each => each!.Key).Distinct().ToList() is [var key] ? key : null),
        _ => this,
    };

    /// <summary>Throws if an increment has failed although the caller gave no bounds, which are its condition.</summary>
    internal WriteOutcome ThrowIfOverflowed(Transaction transaction) => this is PreconditionFailed { Reason: ErrorCode.OutOfRange } failed
        && transaction.AllOperations.All(static step => step is { Min: long.MinValue, Max: long.MaxValue })
            ? throw new StoreException(ErrorCode.OutOfRange, $"The increment{Naming(failed.Key)} would overflow 64 bits. Nothing was changed.")
            : this;

    internal WriteOutcome WithKey(StoreKey? key) => this is PreconditionFailed failed ? failed with { Key = key } : this;

    private static string Naming(StoreKey? key) =>
        key is not { } known ? "" : known.Namespace == NamespaceId.Files ? $" for file '{known.GetText()}'" : $" for key '{known}'";

    /// <summary>The write took effect, durably on a majority of the bucket's voters.</summary>
    public sealed record Applied : WriteOutcome
    {
        /// <summary>Creates the outcome.</summary>
        /// <param name="requestId">The id of the write.</param>
        /// <param name="revision">The revision of the changes, or the bucket's current revision if nothing changed.</param>
        /// <param name="durableCopies">The number of full replicas that had stored the write durably when it was acknowledged; 0 if unknown.</param>
        /// <param name="operations">One outcome per operation, in their order.</param>
        public Applied(RequestId requestId, Revision revision, int durableCopies, ImmutableArray<OperationOutcome> operations)
            : base(requestId)
        {
            Revision = revision;
            DurableCopies = durableCopies;
            Operations = operations.IsDefault ? [] : operations;
        }

        /// <summary>
        /// The revision of the changes, or the bucket's current revision if nothing changed. It is <see cref="Revision.None"/> if the write changes several
        /// buckets. With a lock or condition of another bucket, it can also be missing after a failure or with <see cref="WriteOptions.OmitRevision"/>.
        /// </summary>
        public Revision Revision { get; }

        /// <summary>The number of full replicas that had stored the write durably when it was acknowledged; 0 if unknown.</summary>
        public int DurableCopies { get; }

        /// <summary>One outcome per operation, in their order.</summary>
        public ImmutableArray<OperationOutcome> Operations { get; }

        /// <summary>Whether the guards held; false if the other branch of the transaction was performed.</summary>
        public bool Succeeded { get; init; } = true;

        /// <summary>The results of reads and increments, one element per operation; empty if there were no such steps.</summary>
        public ImmutableArray<StepOutcome> Results { get; init; } = [];

        /// <summary>The result of the first increment or count; null if there was none.</summary>
        public long? Number => Results.FirstOrDefault(static result => result.Number is not null).Number;

        /// <summary>Whether the write changed anything; false if it had only guards, reads and deletes that found no record.</summary>
        public bool HasChanged => !Operations.IsDefault && Operations.Where((outcome, i) => outcome == OperationOutcome.RangeDeleted
            ? Results.ElementAtOrDefault(i).Number != 0
            : outcome is not (OperationOutcome.Missing or OperationOutcome.Read)).Any();

        /// <summary>Compares all members, the outcomes one by one.</summary>
        public bool Equals(Applied? other) =>
            base.Equals(other) && Revision == other.Revision && DurableCopies == other.DurableCopies
            && Operations.AsSpan().SequenceEqual(other.Operations.AsSpan())
            && Succeeded == other.Succeeded && Results.AsSpan().SequenceEqual(other.Results.AsSpan());

        /// <inheritdoc/>
        public override int GetHashCode() => unchecked((base.GetHashCode() * 397) ^ Revision.GetHashCode());
    }

    /// <summary>A guard did not hold. Nothing changed, and under this id nothing will.</summary>
    public sealed record PreconditionFailed : WriteOutcome
    {
        /// <summary>Creates the outcome.</summary>
        /// <param name="requestId">The id of the write.</param>
        /// <param name="failedGuard">The index of the first guard that failed; null if the store does not say.</param>
        public PreconditionFailed(RequestId requestId, int? failedGuard)
            : base(requestId) => FailedGuard = failedGuard;

        /// <summary>The index of the first guard that failed; null if the store does not say.</summary>
        public int? FailedGuard { get; }

        /// <summary>
        /// The reason: <see cref="ErrorCode.PreconditionFailed"/>, or <see cref="ErrorCode.OutOfRange"/> if an increment would have exceeded its bounds.
        /// </summary>
        public ErrorCode Reason { get; init; } = ErrorCode.PreconditionFailed;

        /// <summary>The index of the increment that would have exceeded its bounds, in the branch that the guards selected; otherwise null.</summary>
        public int? FailedStep { get; init; }

        /// <summary>The key of the failed guard or increment, relative to the view that wrote; null if it is not known.</summary>
        public StoreKey? Key { get; init; }

        /// <summary>Compares the request id, the guard and the reason. The step and the key follow from the request.</summary>
        public bool Equals(PreconditionFailed? other) => base.Equals(other) && FailedGuard == other.FailedGuard && Reason == other.Reason;

        /// <inheritdoc/>
        public override int GetHashCode() => base.GetHashCode();

        internal StoreException ToException() => new(ErrorCode.PreconditionFailed, $"{Describe()}{Naming(Key)}. Nothing was changed.");

        private string Describe() => Reason == ErrorCode.OutOfRange
            ? $"The increment{(FailedStep is { } step ? $" of step {step}" : "")} would leave its bounds"
            : FailedGuard is { } guard ? $"Condition {guard} of the write failed" : "A precondition of the write failed";
    }
}
