using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Finds the keyspaces and buckets of the steps of a transaction.</summary>
internal static class WritePlanner
{
    /// <summary>Plans a transaction that enters through the given keyspace.</summary>
    /// <exception cref="StoreException">A keyspace does not exist, or a range lies in several buckets.</exception>
    public static ValueTask<WritePlan> PlanAsync(KeyspaceRouter router, Transaction transaction, CancellationToken cancellationToken) =>
        transaction.UsesLocks || transaction.NamesKeyspaces
            ? PlanWithKeyspacesAsync(router, transaction, cancellationToken)
            : new(PlanInKeyspace(router, transaction));

    /// <summary>Plans a transaction of any form whose steps and locks are known to be in one keyspace.</summary>
    public static WritePlan PlanInKeyspace(KeyspaceRouter router, Transaction transaction)
    {
        var map = router.Map;
        if (transaction.Ordered is { } ordered)
        {
            return new WritePlan(router, map, transaction, OrderedPlacement.BucketOf(map, ordered), split: null, keyspaces: null);
        }

        var split = ShareBucket(map, transaction, out var bucket) ? null : SplitTransaction.Create(router.Routes, transaction);
        if (!map.Grows || transaction.Guards.Length + transaction.Operations.Length + (transaction.HasOtherwise ? 1 : 0) == 1
            || ShareBucket(map.Slots, transaction, out _))
        {
            return new WritePlan(router, map, transaction, bucket, split, keyspaces: null);
        }

        SplitTransaction.RequireDivisible(transaction);
        return new WritePlan(router, map, transaction, bucket, split, keyspaces: null) { SpansSlots = true, HidesRevision = !ChangesOneSlot(map, transaction) };
    }

    /// <summary>Plans a transaction whose steps, or whose locks, may be in other keyspaces.</summary>
    private static async ValueTask<WritePlan> PlanWithKeyspacesAsync(KeyspaceRouter entry, Transaction transaction, CancellationToken cancellationToken)
    {
        var (intent, drains) = (transaction.Intent, transaction.Drains);
        transaction = (await entry.Locks.LocateLocksAsync(transaction, cancellationToken)).WithPurpose(intent, drains);
        if (!transaction.NamesKeyspaces)
        {
            return PlanInKeyspace(entry, transaction);
        }

        List<(string? Name, KeyspaceRouter Router)> routers = [];
        foreach (var name in transaction.Guards.Select(static guard => guard.Keyspace)
            .Concat(transaction.AllOperations.Select(static operation => operation.Keyspace)).Distinct())
        {
            routers.Add((name, name is null ? entry : await entry.Directory.OpenAsync(name, cancellationToken)));
        }

        var parts = routers.Select(static each => each.Router).Distinct()
            .Select(router => (Router: router, Steps: SelectSteps(transaction, name => RouterOf(name) == router))).ToArray();
        if (parts is [var only])
        {
            return await PlanAsync(only.Router, only.Steps.WithPurpose(intent, drains), cancellationToken);
        }

        foreach (var (router, steps) in parts)
        {
            // This throws if a range spans several buckets.
            _ = ShareBucket(router.Map, steps, out _);
        }

        var split = SplitTransaction.Create(name => RouterOf(name).Map, transaction);
        return new WritePlan(entry, entry.Map, split.Whole, split.Shares[0].Bucket, split, parts)
        {
            HidesRevision = Array.Exists(parts, static part => part.Router.Map.Grows && !part.Steps.IsReadOnly && !ChangesOneSlot(part.Router.Map, part.Steps)),
        };

        KeyspaceRouter RouterOf(string? name) => routers.Find(each => each.Name == name).Router;
    }

    /// <summary>Returns the steps that are in one keyspace, with its name removed from them.</summary>
    /// <exception cref="StoreException">Two steps change the same key, one with and one without the keyspace name.</exception>
    private static Transaction SelectSteps(Transaction transaction, Func<string?, bool> isHere)
    {
        try
        {
            return Transaction.CreateShare(
                [.. transaction.Guards.Where(guard => isHere(guard.Keyspace)).Select(static guard => guard.In(null))],
                Select(transaction.Operations),
                transaction.HasOtherwise ? Select(transaction.Otherwise) : default);
        }
        catch (ArgumentException reason)
        {
            throw new StoreException(ErrorCode.BadRequest, "Two operations change the same key.", innerException: reason);
        }

        ImmutableArray<Operation> Select(ImmutableArray<Operation> branch) =>
            [.. branch.Where(operation => isHere(operation.Keyspace)).Select(static operation => operation.In(null))];
    }

    private static bool ChangesOneSlot(PlacementMap map, Transaction transaction) => transaction.AllOperations.Where(static step => !step.IsRead)
        .Select(step => map.Slots.BucketOf(step.Key.Namespace, step.Key.Bytes.Span)).Distinct().Take(2).Count() == 1;

    /// <summary>Whether all keys of a transaction are in one bucket.</summary>
    /// <param name="map">The placement of the keys.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="first">The bucket of the first key.</param>
    /// <exception cref="StoreException">A range lies in several buckets.</exception>
    private static bool ShareBucket(PlacementMap map, Transaction transaction, out BucketId first)
    {
        BucketId? bucket = null;
        var isShared = true;
        foreach (var guard in transaction.Guards)
        {
            Join(guard.Key, guard.Range, guard.Kind == GuardKind.CompareRange);
        }

        foreach (var operation in transaction.AllOperations)
        {
            Join(operation.Key, operation.Range, operation.Kind is OperationKind.GetRange or OperationKind.DeleteRange);
        }

        // A transaction has at least one guard or operation.
        first = bucket!.Value;
        return isShared;

        void Join(StoreKey key, KeyRange? range, bool isRange)
        {
            // Keys are spread by hash: without a partition key a range lies in all buckets.
            if (isRange && range?.IsOneKey != true && !map.HasOneOrder && !KeyHash.IsFixedBy(key.Namespace, (range?.CommonPrefix ?? key.Bytes).Span))
            {
                throw new StoreException(
                    ErrorCode.CrossBucket,
                    "The keys of a range are spread over all buckets, unless its prefix or both bounds name one partition key in braces, such as {cart-7}/.");
            }

            var own = map.BucketOf(key.Namespace, key.Bytes.Span);
            bucket ??= own;
            isShared &= own == bucket;
        }
    }
}
