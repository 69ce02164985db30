using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Finds the bucket of an ordered transaction.</summary>
internal static class OrderedPlacement
{
    /// <exception cref="StoreException">The keys, ranges and leases of the transaction are not all in one bucket.</exception>
    public static BucketId BucketOf(PlacementMap map, OrderedTransaction transaction) =>
        (map.Slots == map || FindBucket(map.Slots, transaction) is not null) && FindBucket(map, transaction) is { } only ? only : throw new StoreException(
            ErrorCode.CrossBucket,
            "The keys, ranges and leases of this transaction must be in one bucket. Use a keyspace with one bucket, or begin all keys and "
            + "ranges with the same partition key in braces, such as {cart-7}/.");

    /// <summary>Returns the bucket of a transaction of any form that had only one before a split; null if it has several now.</summary>
    public static BucketId? FindBucket(PlacementMap map, Transaction transaction) => transaction.Ordered is { } ordered ? FindBucket(map, ordered)
        : transaction.Guards.Select(static guard => guard.Key).Concat(transaction.AllOperations.Select(static step => step.Key))
            .Select(key => map.BucketOf(key.Namespace, key.Bytes.Span)).Distinct().ToArray() is [var only] ? only : null;

    private static BucketId? FindBucket(PlacementMap map, OrderedTransaction transaction)
    {
        if (map.HasOneOrder)
        {
            return new BucketId(0) { Keyspace = map.Keyspace };
        }

        var leases = transaction.AllSteps.Select(static step => step.Lease).OfType<LeaseId>().Select(static lease => KeyRange.Of(lease.Key));
        var buckets = transaction.ListRanges().Select(static use => use.Range).Concat(leases).Select(range => BucketOf(map, range)).Distinct();
        return buckets.Take(2).ToArray() is [{ } only] ? only : null;
    }

    /// <returns>Null if the keys of the range are spread over all buckets.</returns>
    private static BucketId? BucketOf(PlacementMap map, KeyRange range)
    {
        var prefix = range.CommonPrefix.Span;
        return range.IsOneKey || KeyHash.IsFixedBy(range.Namespace, prefix) ? map.BucketOf(range.Namespace, prefix) : null;
    }
}
