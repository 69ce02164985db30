namespace OrleansStore.Client;

/// <summary>
/// A write was sent, but its outcome could not be determined before the deadline. It may have taken effect, may still do so, or may never do so.
/// </summary>
/// <remarks>
/// Settle the outcome with <see cref="IStore.GetOutcomeAsync"/>. If you gave the write an <see cref="WriteOptions.IdempotencyKey"/>, you can instead send it
/// again with that key. With a new id it would be a second write. The inner exception is the failure of the last attempt, and says nothing about the outcome.
/// </remarks>
public sealed class OutcomeUnknownException : StoreException
{
    /// <summary>Creates the exception, whose code is <see cref="ErrorCode.OutcomeUnknown"/>.</summary>
    /// <param name="requestId">The id of the write.</param>
    /// <param name="key">A key of the write; the default value if it has none.</param>
    /// <param name="innerException">The failure of the last attempt, or null.</param>
    public OutcomeUnknownException(RequestId requestId, StoreKey key = default, Exception? innerException = null)
        : base(ErrorCode.OutcomeUnknown, Describe(requestId, key), innerException: innerException) => (RequestId, Key) = (requestId, key);

    /// <summary>The id that all attempts of the write share.</summary>
    public RequestId RequestId { get; }

    /// <summary>The first key of the write, relative to the view that wrote. For a file, it is the key that equals its path.</summary>
    public StoreKey Key { get; }

    internal OutcomeUnknownException WithKey(StoreKey key) => new(RequestId, key, InnerException);

    internal OutcomeUnknownException WithKeyOf(Transaction transaction)
    {
        var first = transaction.Operations.FirstOrDefault()?.Key ?? transaction.Guards.FirstOrDefault()?.Key ?? default;
        return WithKey(first.Namespace == NamespaceId.Files ? StoreKey.FromText(first.GetText()) : first);
    }

    /// <summary>Returns the revision of the write if it took effect, or null if it never will.</summary>
    /// <exception cref="OutcomeUnknownException">The store did not determine that.</exception>
    internal async ValueTask<WriteResult?> SettleAsync(IStore store, StoreKey key, OutcomeOptions options, CancellationToken cancellationToken)
    {
        OutcomeResult settled;
        try
        {
            settled = await store.GetOutcomeAsync(key, RequestId, options, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is StoreException or ObjectDisposedException)
        {
            throw new OutcomeUnknownException(RequestId, Key, failure);
        }

        return settled.Status switch
        {
            OutcomeStatus.Applied => settled.Result!,
            OutcomeStatus.Rejected or OutcomeStatus.NeverApplied => null,
            _ => throw this,
        };
    }

    /// <summary>Returns the exception for a lock or lease request. Its caller may retry, because a lock or lease without keep-alives expires.</summary>
    /// <param name="kind">"lock" or "lease".</param>
    internal StoreException ToExpiringFailure(string kind) => new(
        ErrorCode.Unavailable, $"The store did not answer in time. If the {kind} exists, it expires after its time to live.", isTransient: true,
        InnerException);

    private static string Describe(RequestId id, StoreKey key) =>
        $"The write {id}{(key.Bytes.IsEmpty ? "" : $" for key '{key}'")} may or may not take effect, so do not send it as a new write. "
        + "To settle it, call GetOutcomeAsync with the Key and the RequestId of this exception.";
}
