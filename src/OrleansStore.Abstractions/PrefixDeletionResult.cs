namespace OrleansStore;

/// <summary>The progress of a <see cref="PrefixDeletion"/>. Immutable.</summary>
/// <param name="Status">
/// <see cref="WriteStatus.Applied"/> if the records were removed or counted, even if there were none. <see cref="WriteStatus.PreconditionFailed"/> if the
/// number of records differs from the expected one; nothing changed. Any other status is the reason why this request did nothing. With
/// <see cref="WriteStatus.OutcomeUnknown"/> some records may have been removed; repeat the request with the same id to find out.
/// </param>
/// <param name="Count">The number of records that this request removed or counted. If the expected number did not match, it is the actual number.</param>
public sealed record PrefixDeletionResult(WriteStatus Status, long Count)
{
    /// <summary>
    /// The continuation token for <see cref="PrefixDeletion.From"/>. It is set if time ran out, or if a failure occurred after records were removed. It is null
    /// if nothing is left to do.
    /// </summary>
    public string? Next { get; init; }

    /// <summary>The suggested delay before a retry, counted from the response; null if there is no suggestion.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
