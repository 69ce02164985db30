using OrleansStore.Files.Contents;
using OrleansStore.Files.Uploads;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Steps;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Files.Requests;

/// <summary>Chooses the request for a caller's transaction.</summary>
internal sealed class TransactionRequests : IStepTarget
{
    private static readonly TransactionRequests Target = new();

    /// <param name="transaction">The transaction, whose values the front has checked. It may have roles and <see cref="FileStepOperations"/>.</param>
    /// <param name="identity">The caller's id for all attempts, or the default value.</param>
    /// <param name="maxValueBytes">The longest document that a patch may produce.</param>
    /// <param name="trace">The W3C trace parent that new jobs keep; null for none.</param>
    /// <exception cref="StoreException">A step on a file is invalid.</exception>
    public static StoreRequest<StoreReply<WriteResult>> Of(
        Transaction transaction, RequestIdentity identity, int maxValueBytes = StoreLimits.DefaultMaxValueBytes, string? trace = null) =>
        RawJobs.Mark(transaction) is { HasRoles: true } marked
            ? new StepRequest(marked, identity, Target) { MaxValueBytes = maxValueBytes, Trace = trace }
            : Target.CreateCommit(transaction, identity);

    public StoreRequest<StoreReply<WriteResult>> CreateCommit(Transaction transaction, RequestIdentity identity) => transaction.UsesFiles
        ? new FileTransactionRequest(
            transaction.Guards,
            [.. transaction.Operations.Select(FileStepOperations.ToStep)],
            transaction.HasOtherwise ? [.. transaction.Otherwise.Select(FileStepOperations.ToStep)] : default,
            identity,
            StoreLimits.MaxValueBytes)
        {
            Intent = transaction.Intent,
        }
        : new CommitRequest(transaction, identity);

    public async ValueTask<StoreKey> FindKeyAsync(Operation step, StepScope scope)
    {
        if (step.ToStep() is not FileStep.Commit commit)
        {
            return step.Key;
        }

        var records = new FileScope(scope.Entry, scope.Callers).Records;
        var (file, _) = await new UploadName(commit.Upload).FindOpenOrCommittedAsync(records, scope.CancellationToken);
        return FileLimits.KeyOf(file.Path);
    }
}
