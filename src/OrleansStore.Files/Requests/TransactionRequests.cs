using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Files.Requests;

/// <summary>Chooses the request for a caller's transaction.</summary>
internal static class TransactionRequests
{
    /// <param name="transaction">The transaction, whose values the front has checked. It may have the steps of <see cref="FileStepOperations"/>.</param>
    /// <param name="identity">The caller's id for all attempts, or the default value.</param>
    /// <exception cref="StoreException">A step on a file is invalid.</exception>
    public static StoreRequest<StoreReply<WriteResult>> Of(Transaction transaction, RequestIdentity identity) => transaction.UsesFiles
        ? new FileTransactionRequest(
            transaction.Guards,
            [.. transaction.Operations.Select(FileStepOperations.ToStep)],
            transaction.HasOtherwise ? [.. transaction.Otherwise.Select(FileStepOperations.ToStep)] : default,
            identity,
            StoreLimits.MaxValueBytes)
        : new CommitRequest(transaction, identity);
}
