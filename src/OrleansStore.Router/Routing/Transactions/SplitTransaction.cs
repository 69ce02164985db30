using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Steps;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>A cross-bucket transaction, split by bucket.</summary>
/// <param name="Whole">The transaction.</param>
/// <param name="Shares">The share of each bucket, in ascending bucket order.</param>
/// <param name="MapOf">Returns the current map of a keyspace that the steps name.</param>
internal sealed record SplitTransaction(Transaction Whole, ImmutableArray<TransactionShare> Shares, Func<string?, PlacementMap> MapOf)
{
    /// <summary>The index of the share that has all changes, as in a write under a lock of another bucket; null if none or several have changes.</summary>
    public int? OnlyWriter { get; } =
        Enumerable.Range(0, Shares.Length).Where(share => !Shares[share].Transaction.IsReadOnly).ToArray() is [var only] ? only : null;

    /// <summary>Whether one of its keyspaces grows.</summary>
    public bool Grows => Shares.Any(static share => share.Map.Grows);

    /// <summary>Splits a transaction.</summary>
    /// <exception cref="StoreException">The transaction uses a single-bucket feature.</exception>
    public static SplitTransaction Create(KeyspaceRoutes routes, Transaction transaction) => Create(_ => routes.Map, transaction);

    /// <summary>Splits a transaction whose steps may name their keyspaces.</summary>
    /// <exception cref="StoreException">As for one keyspace.</exception>
    public static SplitTransaction Create(Func<string?, PlacementMap> mapOf, Transaction transaction)
    {
        RequireDivisible(transaction);
        var maps = new Dictionary<KeyspaceId, PlacementMap>();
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

        var shares = buckets.Select(each =>
            ShareOf(transaction, maps[each.Key.Keyspace], each.Key, [.. each.Value.Guards], [.. each.Value.Operations], [.. each.Value.Otherwise]));
        return new SplitTransaction(transaction, [.. shares], mapOf);

        (List<int> Guards, List<int> Operations, List<int> Otherwise) Of(StoreKey key, string? keyspace)
        {
            // All keys of a keyspace are placed by one map, even if a split becomes known meanwhile.
            var map = mapOf(keyspace);
            var bucket = (maps.TryAdd(map.Keyspace, map) ? map : maps[map.Keyspace]).BucketOf(key.Namespace, key.Bytes.Span);
            if (!buckets.TryGetValue(bucket, out var places))
            {
                buckets.Add(bucket, places = ([], [], []));
            }

            return places;
        }
    }

    /// <exception cref="StoreException">The transaction uses a single-bucket feature.</exception>
    public static void RequireDivisible(Transaction transaction)
    {
        if (transaction.AllOperations.Any(static step => !step.IsRead && step.Key.Namespace == NamespaceId.System))
        {
            throw new StoreException(
                ErrorCode.CrossBucket, "A transaction over several buckets cannot acquire or release a lock, or grant or revoke a lease. Do that separately.");
        }
    }

    /// <summary>Divides the transaction by the current maps.</summary>
    public SplitTransaction PlanAgain() => Create(MapOf, Whole);

    /// <summary>Returns the fingerprint of a share if a participant comes from a split. Otherwise the bucket computes the same one itself.</summary>
    public Fingerprint? FindContent(TransactionShare share) =>
        Shares.All(static each => each.Founder == each.Bucket) ? null : ContentOf(share, Shares.Where(each => each.Bucket != share.Bucket));

    /// <summary>Lists a share, and the wider ones that its bucket would have had before each split, with their fingerprints.</summary>
    public IEnumerable<(TransactionShare Share, Fingerprint Content)> ListFormerShares(TransactionShare share)
    {
        for (int splits = share.Map.RangeOf(share.Bucket).Splits, width = 0; splits >= 0; splits--)
        {
            var isInside = Shares.ToLookup(each => each.AncestorAt(splits) == share.AncestorAt(splits));
            if (isInside[true].ToList() is var parts && parts.Count > width)
            {
                width = parts.Count;
                var former = ShareOf(
                    Whole, share.Map, share.Bucket, [.. parts.SelectMany(static part => part.Guards).Order()],
                    [.. parts.SelectMany(static part => part.Operations).Order()], [.. parts.SelectMany(static part => part.Otherwise).Order()]);
                yield return (former, width == Shares.Length ? TransactionPart.ContentOf(Whole, []) : ContentOf(former, isInside[false]));
            }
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
            Note = Whole.Intent?.Note,
        };
    }

    /// <summary>Converts the failure of a share into the failure of the whole transaction.</summary>
    public WriteResult Explain(int share, WriteResult result, bool succeeded = true) => Shares[share].Explain(result, succeeded);

    /// <summary>Orders the failures of the whole transaction as a single bucket would find them: locks, guards, leases, steps, and documents.</summary>
    public static (int Stage, int Index) RankOf(WriteResult failure) => failure switch
    {
        { FailedGuard: { } guard } => (1, guard),
        { Status: WriteStatus.LeaseLimit } => (2, 0),
        { FailedStep: { } step } => (3, step),
        { Status: WriteStatus.RangeTooLarge } => (4, 0),
        { Status: WriteStatus.InvalidDocument } => (5, 0),
        { Status: WriteStatus.DuplicateValue } => (6, 0),
        _ => (0, 0),
    };

    // The splits of other participants must not change a fingerprint, so it names their founding buckets.
    private static Fingerprint ContentOf(TransactionShare share, IEnumerable<TransactionShare> others) =>
        TransactionPart.ContentOf(share.Transaction, [.. others.Select(static other => other.Founder).Distinct().Order()]);

    private static TransactionShare ShareOf(
        Transaction whole, PlacementMap map, BucketId bucket, ImmutableArray<int> guards, ImmutableArray<int> operations, ImmutableArray<int> otherwise)
    {
        var steps = Transaction.CreateShare(
            [.. guards.Select(place => whole.Guards[place])],
            [.. operations.Select(place => whole.Operations[place])],
            whole.HasOtherwise ? [.. otherwise.Select(place => whole.Otherwise[place])] : default,
            whole.UsesRanges || whole.AllOperations.Any(static step => step.Kind == OperationKind.DeleteRange));
        return new TransactionShare(map, bucket, steps.WithPurpose(whole.Intent, whole.Drains), guards, operations, otherwise);
    }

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
