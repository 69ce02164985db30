using System.Buffers;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The changes of a state that are on their way to a table. Any thread may enumerate them.</summary>
/// <param name="Source">The tables of the state.</param>
/// <param name="View">The state when the flush began.</param>
/// <param name="Through">The last revision whose events are flushed.</param>
internal sealed record StateFlush(StateTables Source, BucketView View, Revision Through)
{
    /// <summary>The tables that the changes apply to; null if there are none. They must stay pinned until the new table is written.</summary>
    public ITableSet? Basis { get; } = Source.Current;

    /// <summary>The part of a revision that earlier flushes of a snapshot have written.</summary>
    public RevisionSummary Begun { get; init; }

    /// <summary>Whether the last revision has all its events. A snapshot that is being converted may bring more.</summary>
    public bool IsComplete { get; init; } = true;

    // A record and its event share their bytes only in memory.
    private long ExpectedBytes { get; } =
        Source.FlushableBytes + Math.Min(Source.FlushableBytes, View.Totals.EventBytes) + Source.RunBytes + View.RecordTrees.SweptBytes
        + VersionStub.MissingBytesOf(View.RecordTrees.ByKey);

    public TableFlush ToTableFlush()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var changes = View.RecordTrees.ByKey.ListChanges(buffer)
            .Concat(View.RecordTrees.ByExpiry.ListChanges(buffer))
            .Concat(View.RecordTrees.ByOwner.ListChanges(buffer))
            .Concat(View.Keys.ByText.ListChanges(buffer))
            .Concat(View.Keys.ByTime.ListChanges(buffer))
            .Concat(HistoryEntries.ListChanges(View.History, Begun, IsComplete, buffer));
        return new TableFlush(Basis, changes, ExpectedBytes, View.Totals.LiveBytes, HistoryEntries.FloorsOf(View.History.Compacted))
        {
            FindParts = View.FeatureLevel >= FeatureLevels.SeparatedValues ? RecordParts.FinderFor(View.History.Compacted) : null,
        };
    }
}
