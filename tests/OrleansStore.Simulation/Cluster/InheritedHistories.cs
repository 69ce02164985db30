using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Checks that a bucket has inherited exactly those events of its ancestors that concern its keys.</summary>
internal sealed class InheritedHistories
{
    private readonly Dictionary<(BucketId Recorder, Revision), List<(StoreKey Key, ulong Content)>> _recorded = [];

    public static Lineage LineageOf(BucketView view) => view.Records.TryGet(SplitRecord.Key, out var record) ? SplitRecord.ReadLineage(record) : Lineage.None;

    public static ulong HashOf(ChangeEvent change) =>
        SimMarks.Hash(change.Record.Bytes.Span) ^ ((ulong)change.Kind << 56) ^ (ulong)change.Time.UnixMilliseconds;

    /// <summary>Takes all events of a bucket from a revision on, and returns the first inherited revision that is wrong.</summary>
    public Revision? Observe(BucketId bucket, Lineage lineage, Revision from, List<ChangeEvent> page)
    {
        var (birth, hashes) = (lineage.BirthOf(bucket.Number), lineage.AncestorOf(bucket, lineage.Count));
        var events = page.ToLookup(static change => change.Revision, static change => (Key: change.StoreKey, Content: HashOf(change)));
        foreach (var own in events.Where(each => each.Key >= birth))
        {
            _recorded.TryAdd((bucket, own.Key), [.. own]);
        }

        for (var revision = from; revision < birth; revision = revision.Next)
        {
            var whole = _recorded.GetValueOrDefault((lineage.RecorderOf(bucket, revision), revision)) ?? events[revision];
            if (!whole.Where(each => hashes.Contains(each.Key.Namespace, each.Key.Bytes.Span)).SequenceEqual(events[revision]))
            {
                return revision;
            }
        }

        return null;
    }
}
