using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Splits;

/// <summary>Selects the events that one half of a split keeps.</summary>
/// <remarks>
/// An event stays in the bucket that recorded it, where watches of many buckets read whole revisions. It also follows its key, for reads of the past and
/// watches of one partition. It is therefore stored at most twice, however often the keyspace doubles.
/// </remarks>
/// <param name="Hashes">The hashes of the half.</param>
/// <param name="WholeFrom">The first revision of which it keeps all events.</param>
internal readonly record struct HistoryShare(HashRange Hashes, Revision WholeFrom)
{
    public static (HistoryShare Kept, HistoryShare Moved) Of(BucketState state, HashRange range) => state.FeatureLevel < FeatureLevels.Growth
        ? (new(range.Kept, Revision.None), new(range.Child, Revision.None))
        : (new(range.Kept, state.Lineage.BirthOf(range.Number)), new(range.Child, new Revision(ulong.MaxValue)));

    public bool Contains(ChangeEvent change) =>
        change.Revision >= WholeFrom || Hashes.Contains(change.Record.Namespace, change.Record.Key.Span) || RevisionAdvance.IsAdvance(change.StoreKey);
}
