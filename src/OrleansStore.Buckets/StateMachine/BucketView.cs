using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>An immutable view of a bucket's state, for snapshots and for reads at a revision while writes continue. Any thread may read it.</summary>
public sealed class BucketView
{
    internal BucketView(BucketLimits limits, ushort featureLevel, WallTime appliedTime, Revision revision)
    {
        Limits = limits;
        FeatureLevel = featureLevel;
        AppliedTime = appliedTime;
        Revision = revision;
    }

    /// <summary>The bounds of the state.</summary>
    public BucketLimits Limits { get; }

    /// <summary>The feature level.</summary>
    public ushort FeatureLevel { get; }

    /// <summary>The latest stamp applied.</summary>
    public WallTime AppliedTime { get; }

    /// <summary>The revision of the last change.</summary>
    public Revision Revision { get; }

    /// <summary>The records.</summary>
    public RecordReader Records => new(RecordTrees.ByKey);

    internal RecordsView RecordTrees { get; init; }

    internal StoredTotals Totals { get; init; }

    internal SessionsView Sessions { get; init; }

    internal KeysView Keys { get; init; }

    internal TreeView<PartById> Parts { get; init; }

    internal WallTime KeysForgottenThrough { get; init; }

    internal HistoryView History { get; init; }

    internal BucketPolicy Policy { get; init; }

    internal StatelessMembers Stateless { get; init; } = StatelessMembers.None;

    /// <inheritdoc cref="BucketState.IsHollow"/>
    public bool IsHollow { get; internal init; }

    /// <summary>Collects change events, whole revisions only.</summary>
    /// <param name="from">The first revision wanted; <see cref="Revision.None"/> means the very first.</param>
    /// <param name="maxEvents">How many events to collect, at least 1; the last revision is completed beyond that.</param>
    /// <param name="page">Receives the events in order, after those that it already holds.</param>
    public HistoryPage ReadHistory(Revision from, int maxEvents, List<ChangeEvent> page)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxEvents, 1);
        ArgumentNullException.ThrowIfNull(page);
        return History.Read(from, maxEvents, page);
    }
}
