using System.Collections.Immutable;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The rules for a program that puts the records of a queue itself, as those for release 0.9 and imports do.</summary>
internal static class RawJobs
{
    /// <summary>Returns a transaction whose records in queues do not get the default time to live of their keyspace.</summary>
    /// <exception cref="StoreException">It puts a key that no queue can use.</exception>
    public static Transaction Admit(Transaction transaction) => Replace(transaction, static put =>
        !new QueueKeys(QueueKeys.NameOf(put.Key)!).IsUsable(put.Key) ? throw Unusable(put.Key)
        : put is { Expiry.Kind: ExpiryKind.Never, Owner: null }
            ? Operation.Put(put.Key, put.Value, put.ContentType, Expiry.Permanent).WithWideFlags(put.WideFlags).In(put.Keyspace).As(put.Role)
        : put);

    /// <summary>Returns a transaction in which each put of a new job with an id has <see cref="StepRole.NamedJob"/>.</summary>
    public static Transaction Mark(Transaction transaction) =>
        Replace(transaction, static put => put.Role == StepRole.Record && FindNamed(put) is not null ? put.As(StepRole.NamedJob) : put);

    /// <summary>Returns the job of a put if it needs a reservation for its id. The store and its packages always state the attempts of a job.</summary>
    public static JobRecord? FindNamed(Operation put) => QueueKeys.IsIn(JobStep.QueueOf(put.Key).Waiting, put.Key)
        && JobRecord.TryParse(put.Value.Span) is { Id: not null, Attempts: null, Reserves: false } job ? job : null;

    private static Transaction Replace(Transaction transaction, Func<Operation, Operation> replace)
    {
        if (transaction.Ordered is not null || !transaction.AllOperations.Any(IsPutInQueue))
        {
            return transaction;
        }

        var (first, second) = (ReplaceIn(transaction.Operations), ReplaceIn(transaction.Otherwise));
        if (first.SequenceEqual(transaction.Operations) && second.SequenceEqual(transaction.Otherwise))
        {
            return transaction;
        }

        var replaced = new Transaction(transaction.Guards, first, transaction.HasOtherwise ? second : default, StoreLimits.MaxValueBytes)
            .WithPurpose(transaction.Intent, transaction.Drains);
        return transaction.OmitsRevision ? replaced.WithoutRevision() : replaced;

        ImmutableArray<Operation> ReplaceIn(ImmutableArray<Operation> branch) => [.. branch.Select(step => IsPutInQueue(step) ? replace(step) : step)];
    }

    private static bool IsPutInQueue(Operation step) =>
        step is { Kind: OperationKind.Put, Role: not (StepRole.Job or StepRole.Planned) } && QueueKeys.NameOf(step.Key) is not null;

    private static StoreException Unusable(StoreKey key) => new(
        ErrorCode.BadRequest,
        $"No queue can use the key '{key}'. Add a job with the step 'enqueue', or put it under NAME/@queue/waiting/TIME-UNIQUE, where TIME is 0 for at once, "
        + "or a time in UTC with seven decimals, such as 20300131T120000.0000000Z. Nothing changed.");
}
