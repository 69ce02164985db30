namespace OrleansStore.Verification.Histories;

/// <summary>A transaction over keys of one bucket. All attempts with the same request id form one operation, from the first begin to the last end.</summary>
/// <param name="Client">The client that issued the transaction.</param>
/// <param name="Begin">The time at which the request was sent.</param>
/// <param name="End">The time at which the response arrived; null if none did.</param>
/// <param name="Transaction">The transaction.</param>
/// <param name="Result">The result; null if no response arrived.</param>
public sealed record WriteOperation(int Client, TimeSpan Begin, TimeSpan? End, Transaction Transaction, WriteResult? Result)
    : ClientOperation(Client, Begin, End)
{
    /// <inheritdoc/>
    public override OperationFate Fate => End is null ? OperationFate.Unknown : Result?.Status switch
    {
        WriteStatus.Applied or WriteStatus.PreconditionFailed or WriteStatus.NotFound => OperationFate.Decided,

        // An attempt with an expired id changed nothing, but the store no longer knows whether an earlier attempt did.
        null or WriteStatus.OutcomeUnknown or WriteStatus.RequestExpired => OperationFate.Unknown,
        _ => OperationFate.WithoutEffect,
    };
}
