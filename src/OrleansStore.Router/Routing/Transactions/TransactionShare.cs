using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>The guards and operations of a cross-bucket transaction that belong to one bucket.</summary>
/// <param name="Map">The map that has chosen the bucket.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Transaction">Its guards and operations.</param>
/// <param name="Guards">The index of each guard in the whole transaction.</param>
/// <param name="Operations">The index of each operation in the whole transaction.</param>
/// <param name="Otherwise">The same for the second branch.</param>
internal sealed record TransactionShare(
    PlacementMap Map, BucketId Bucket, Transaction Transaction, ImmutableArray<int> Guards, ImmutableArray<int> Operations, ImmutableArray<int> Otherwise)
{
    /// <summary>The bucket that had these keys when the keyspace was created.</summary>
    public BucketId Founder => AncestorAt(splits: 0);

    /// <summary>Returns the bucket that had these keys after a number of splits.</summary>
    public BucketId AncestorAt(int splits) => Bucket with { Number = Bucket.Number % (uint)(Map.FoundingCount.Value << splits) };

    public ImmutableArray<int> IndexesOf(bool succeeded) => succeeded ? Operations : Otherwise;

    /// <inheritdoc cref="SplitTransaction.Explain"/>
    public WriteResult Explain(WriteResult result, bool succeeded) => result with
    {
        FailedGuard = result.FailedGuard is { } guard ? Guards[guard] : null,
        FailedStep = result.FailedStep is { } step ? IndexesOf(succeeded)[step] : null,
        Revision = Revision.None,
    };

    /// <summary>Takes this share's steps from the result of a wider one before a split. The bucket cannot read the records of the others again.</summary>
    public WriteResult Narrow(TransactionShare former, WriteResult result)
    {
        var places = IndexesOf(result.Succeeded).Select(index => former.IndexesOf(result.Succeeded).IndexOf(index)).ToList();
        return result with
        {
            Operations = [.. places.Select(place => result.Operations[place])],
            Steps = result.Steps.IsEmpty ? [] : [.. places.Select(place => result.Steps[place])],
        };
    }
}
