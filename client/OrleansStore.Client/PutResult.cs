namespace OrleansStore.Client;

/// <summary>The result of one put of a batch: the outcome that <see cref="IStore.PutAsync"/> would return, or the exception that it would throw.</summary>
public sealed class PutResult
{
    internal PutResult(WriteOutcome outcome) => Outcome = outcome;

    internal PutResult(StoreException error) => Error = error;

    /// <summary>The key of the put, as the caller gave it.</summary>
    public StoreKey Key { get; private init; }

    /// <summary>The outcome; null if there is an <see cref="Error"/>. Several puts may share a request id and a revision.</summary>
    public WriteOutcome? Outcome { get; }

    /// <summary>The failure, or null. The put had no effect, unless this is an <see cref="OutcomeUnknownException"/>.</summary>
    public StoreException? Error { get; }

    /// <summary>Whether the store or the credential failed, so that further puts would probably fail too.</summary>
    internal bool EndsBatch => Error is not null && !IsOfOnePut(Error);

    /// <summary>Returns the outcome of an applied put; throws for every other result.</summary>
    /// <exception cref="StoreException">The <see cref="Error"/>, or the exception of <see cref="WriteOutcome.ThrowIfNotApplied"/>.</exception>
    public WriteOutcome.Applied ThrowIfNotApplied() => Outcome?.ThrowIfNotApplied() ?? throw Error!;

    /// <summary>Whether a refusal may be caused by one record, and not apply to the others.</summary>
    internal static bool IsOfOnePut(StoreException error) => error.Code
        is ErrorCode.BadRequest or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge or ErrorCode.Forbidden or ErrorCode.LeaseEnded or ErrorCode.LeaseLimit
        or ErrorCode.DuplicateValue or ErrorCode.InvalidDocument;

    internal PutResult WithKey(StoreKey key) => Outcome is null
        ? new((Error as OutcomeUnknownException)?.WithKey(key) ?? Error!) { Key = key }
        : new(Outcome.WithKey(key)) { Key = key };

    /// <summary>Returns the result of the puts that are not sent because this one has ended the batch.</summary>
    internal PutResult ForUnsent() => new(Error is { } error and not OutcomeUnknownException
        ? new StoreException(error.Code, $"The put was not sent, because another one failed. {error.Message}", error.IsTransient, error)
        : new StoreException(ErrorCode.Unavailable, "The put was not sent, because the store did not answer another one in time.", isTransient: true));
}
