using System.Collections.Immutable;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>The guards and operations of a cross-bucket transaction that belong to one bucket.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Transaction">Its guards and operations.</param>
/// <param name="Guards">The index of each guard in the whole transaction.</param>
/// <param name="Operations">The index of each operation in the whole transaction.</param>
/// <param name="Otherwise">The same for the second branch.</param>
internal sealed record TransactionShare(
    BucketId Bucket, Transaction Transaction, ImmutableArray<int> Guards, ImmutableArray<int> Operations, ImmutableArray<int> Otherwise)
{
    public ImmutableArray<int> IndexesOf(bool succeeded) => succeeded ? Operations : Otherwise;
}
