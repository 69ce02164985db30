using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Steps;
using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>A cross-bucket transaction, split by bucket.</summary>
/// <param name="Whole">The transaction.</param>
/// <param name="Shares">The share of each bucket, in ascending bucket order.</param>
internal sealed record SplitTransaction(Transaction Whole, ImmutableArray<TransactionShare> Shares)
{
    /// <summary>The index of the share that has all changes, as in a write under a lock of another bucket; null if none or several have changes.</summary>
    public int? OnlyWriter { get; } =
        Enumerable.Range(0, Shares.Length).Where(share => !Shares[share].Transaction.IsReadOnly).ToArray() is [var only] ? only : null;

    /// <summary>Splits a transaction.</summary>
    /// <exception cref="StoreException">The transaction uses a single-bucket feature, or has too many buckets.</exception>
    public static SplitTransaction Create(PlacementMap map, Transaction transaction) => Create(_ => map, transaction);

    /// <summary>Splits a transaction whose steps may name their keyspaces.</summary>
    /// <exception cref="StoreException">As for one keyspace.</exception>
    public static SplitTransaction Create(Func<string?, PlacementMap> mapOf, Transaction transaction)
    {
        if (transaction.AllOperations.Any(static step => !step.IsRead && step.Key.Namespace == NamespaceId.System))
        {
            throw new StoreException(
                ErrorCode.CrossBucket, "A transaction over several buckets cannot acquire or release a lock, or grant or revoke a lease. Do that separately.");
        }

        var usesRanges = transaction.UsesRanges || transaction.AllOperations.Any(static step => step.Kind == OperationKind.DeleteRange);
        var buckets = new SortedDictionary<BucketId, (List<int> Guards, List<int> Operations, List<int> Otherwise)>();
        for (var i = 0; i < transaction.Guards.Length; i++)
        {
            Of(transaction.Guards[i].Key, transaction.Guards[i].Keyspace).Guards.Add(i);
        }

        for (var i = 0; i < transaction.Operations.Length; i++)
        {
            Of(transaction.Operations[i].Key, transaction.Operations[i].Keyspace).Operations.Add(i);
        }

        for (var i = 0; i < transaction.Otherwise.Length; i++)
        {
            Of(transaction.Otherwise[i].Key, transaction.Otherwise[i].Keyspace).Otherwise.Add(i);
        }

        return buckets.Count <= TransactionPart.MaxBuckets
            ? new SplitTransaction(transaction, [.. buckets.Select(bucket => new TransactionShare(
                bucket.Key,
                Transaction.CreateShare(
                    [.. bucket.Value.Guards.Select(place => transaction.Guards[place])],
                    [.. bucket.Value.Operations.Select(place => transaction.Operations[place])],
                    transaction.HasOtherwise ? [.. bucket.Value.Otherwise.Select(place => transaction.Otherwise[place])] : default,
                    usesRanges),
                [.. bucket.Value.Guards],
                [.. bucket.Value.Operations],
                [.. bucket.Value.Otherwise]))])
            : throw new StoreException(ErrorCode.CrossBucket, $"The keys are in {buckets.Count} buckets, but the limit is {TransactionPart.MaxBuckets}.");

        (List<int> Guards, List<int> Operations, List<int> Otherwise) Of(StoreKey key, string? keyspace)
        {
            var bucket = mapOf(keyspace).BucketOf(key.Namespace, key.Bytes.Span);
            if (!buckets.TryGetValue(bucket, out var places))
            {
                buckets.Add(bucket, places = ([], [], []));
            }

            return places;
        }
    }

    /// <summary>Merges the results of all shares. The outcome is unknown if a share's result is no longer available.</summary>
    /// <param name="results">The results, in the order of the shares.</param>
    /// <param name="revision">The revision of the changes if there is an <see cref="OnlyWriter"/>. Several buckets have no common revision.</param>
    /// <param name="succeeded">Whether the results are those of the first branch.</param>
    public WriteResult Merge(IReadOnlyList<WriteResult> results, Revision revision = default, bool succeeded = true)
    {
        var outcomes = new OperationOutcome[Whole.BranchOf(succeeded).Length];
        var steps = new StepResult[outcomes.Length];
        for (var i = 0; i < results.Count; i++)
        {
            var indexes = Shares[i].IndexesOf(succeeded);
            if (results[i].Operations.Length != indexes.Length)
            {
                return new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);
            }

            for (var at = 0; at < indexes.Length; at++)
            {
                outcomes[indexes[at]] = results[i].Operations[at];
                steps[indexes[at]] = results[i].Steps.IsEmpty ? default : results[i].Steps[at];
            }
        }

        return new WriteResult(Whole.IsNotFound(outcomes) ? WriteStatus.NotFound : WriteStatus.Applied, revision)
        {
            Succeeded = succeeded,
            Operations = [.. outcomes],
            Steps = outcomes.Any(StepResult.IsGivenWith) ? Bound(steps) : [],
            DurableCopies = results.Min(static result => result.DurableCopies),
        };
    }

    /// <summary>Converts the failure of a share into the failure of the whole transaction.</summary>
    public WriteResult Explain(int share, WriteResult result, bool succeeded = true) => result with
    {
        FailedGuard = result.FailedGuard is { } guard ? Shares[share].Guards[guard] : null,
        FailedStep = result.FailedStep is { } step ? Shares[share].IndexesOf(succeeded)[step] : null,
        Revision = Revision.None,
    };

    /// <summary>Orders the failures of the whole transaction as a single bucket would find them: locks, guards, leases, and then steps.</summary>
    public static (int Stage, int Index) RankOf(WriteResult failure) => failure switch
    {
        { FailedGuard: { } guard } => (1, guard),
        { Status: WriteStatus.LeaseLimit } => (2, 0),
        { FailedStep: { } step } => (3, step),
        { Status: WriteStatus.RangeTooLarge } => (4, 0),
        _ => (0, 0),
    };

    // Apply the read limits, which each share already meets, to the whole result.
    private ImmutableArray<StepResult> Bound(StepResult[] steps)
    {
        ReadBudget budget = Whole.UsesRanges ? new(int.MaxValue, OrderedTransaction.MaxResultBytes) : new(StoreLimits.MaxReadRecords, StoreLimits.MaxReadBytes);
        foreach (ref var step in steps.AsSpan())
        {
            var fitting = step.Records.TakeWhile(record => budget.TryTake(record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length)).Count();
            step = fitting == step.Records.Length ? step : new StepResult { Records = step.Records[..fitting], HasMore = true };
        }

        return [.. steps];
    }
}
