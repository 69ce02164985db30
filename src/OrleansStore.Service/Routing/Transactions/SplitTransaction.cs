using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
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
        if (!TransactionPart.CanBePart(transaction))
        {
            throw new StoreException(
                ErrorCode.CrossBucket,
                "A transaction over several buckets cannot have an else branch, acquire a lock or grant a lease. " +
                "Keys share a bucket if they name the same partition key in braces, such as {cart-7}/total.");
        }

        var buckets = new SortedDictionary<BucketId, (List<int> Guards, List<int> Operations)>();
        for (var i = 0; i < transaction.Guards.Length; i++)
        {
            Of(transaction.Guards[i].Key, transaction.Guards[i].Keyspace).Guards.Add(i);
        }

        for (var i = 0; i < transaction.Operations.Length; i++)
        {
            Of(transaction.Operations[i].Key, transaction.Operations[i].Keyspace).Operations.Add(i);
        }

        return buckets.Count <= TransactionPart.MaxBuckets
            ? new SplitTransaction(transaction, [.. buckets.Select(bucket => new TransactionShare(
                bucket.Key,
                new Transaction(
                    [.. bucket.Value.Guards.Select(place => transaction.Guards[place])],
                    [.. bucket.Value.Operations.Select(place => transaction.Operations[place])],
                    StoreLimits.MaxValueBytes),
                [.. bucket.Value.Guards],
                [.. bucket.Value.Operations]))])
            : throw new StoreException(ErrorCode.CrossBucket, $"The keys are in {buckets.Count} buckets, but the limit is {TransactionPart.MaxBuckets}.");

        (List<int> Guards, List<int> Operations) Of(StoreKey key, string? keyspace)
        {
            var bucket = mapOf(keyspace).BucketOf(key.Namespace, key.Bytes.Span);
            if (!buckets.TryGetValue(bucket, out var places))
            {
                buckets.Add(bucket, places = ([], []));
            }

            return places;
        }
    }

    /// <summary>Merges the results of all shares. The outcome is unknown if a share's result is no longer available.</summary>
    /// <param name="results">The results, in the order of the shares.</param>
    /// <param name="revision">The revision of the changes if there is an <see cref="OnlyWriter"/>. Several buckets have no common revision.</param>
    public WriteResult Merge(IReadOnlyList<WriteResult> results, Revision revision = default)
    {
        var outcomes = new OperationOutcome[Whole.Operations.Length];
        var steps = new StepResult[outcomes.Length];
        for (var i = 0; i < results.Count; i++)
        {
            if (results[i].Operations.Length != Shares[i].Operations.Length)
            {
                return new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);
            }

            for (var at = 0; at < Shares[i].Operations.Length; at++)
            {
                outcomes[Shares[i].Operations[at]] = results[i].Operations[at];
                steps[Shares[i].Operations[at]] = results[i].Steps.IsEmpty ? default : results[i].Steps[at];
            }
        }

        var isNotFound = !Whole.IsExtended && outcomes.Length > 0 && outcomes.All(static outcome => outcome == OperationOutcome.Missing);
        return new WriteResult(isNotFound ? WriteStatus.NotFound : WriteStatus.Applied, revision)
        {
            Operations = [.. outcomes],
            Steps = outcomes.Any(StepResult.IsGivenWith) ? Bound(steps) : [],
            DurableCopies = results.Min(static result => result.DurableCopies),
        };
    }

    /// <summary>Converts the failure of a share into the failure of the whole transaction.</summary>
    public WriteResult Explain(int share, WriteResult result) => result with
    {
        FailedGuard = result.FailedGuard is { } guard ? Shares[share].Guards[guard] : null,
        FailedStep = result.FailedStep is { } step ? Shares[share].Operations[step] : null,
        Revision = Revision.None,
    };

    // Apply the read limits, which each share already meets, to the whole result.
    private static ImmutableArray<StepResult> Bound(StepResult[] steps)
    {
        var (records, bytes) = (0, 0L);
        for (var i = 0; i < steps.Length; i++)
        {
            records += steps[i].Records.Length;
            bytes += steps[i].Records.Sum(static record => (long)record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length);
            if (!steps[i].Records.IsEmpty && records > steps[i].Records.Length && (records > StoreLimits.MaxReadRecords || bytes > StoreLimits.MaxReadBytes))
            {
                steps[i] = new StepResult { HasMore = true };
            }
        }

        return [.. steps];
    }
}
