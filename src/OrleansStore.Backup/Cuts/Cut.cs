using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Wire;

namespace OrleansStore.Backup.Cuts;

/// <summary>The commit index of every bucket at one instant. The replicas retain their states at these indexes until it is disposed of.</summary>
internal sealed class Cut : IAsyncDisposable
{
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(2);

    private readonly BucketSilo _silo;
    private readonly CutMessage _keep;
    private readonly PositionRound _first;
    private readonly PositionRound _second;
    private readonly ITimer _timer;

    /// <summary>Begins to keep the states.</summary>
    /// <param name="silo">The buckets of this process.</param>
    /// <param name="mark">The message of the last round.</param>
    /// <param name="first">The round that gives the indexes.</param>
    /// <param name="second">The round that confirmed them.</param>
    public Cut(BucketSilo silo, CutMessage mark, PositionRound first, PositionRound second)
    {
        (_silo, _keep, _first, _second) = (silo, mark with { Step = CutStep.Keep }, first, second);
        _timer = silo.Time.CreateTimer(_ => silo.Announce(_keep), null, KeepInterval, KeepInterval);
    }

    public ulong Id => _keep.Cut;

    /// <summary>The instant, by the clock of this process.</summary>
    public required WallTime Time { get; init; }

    /// <summary>The keyspaces and buckets at the instant.</summary>
    public required PlacementMap Placement { get; init; }

    /// <summary>The keyspaces that are not in the cut, because one of their buckets had no majority.</summary>
    public required IReadOnlySet<KeyspaceId> Unavailable { get; init; }

    /// <summary>The position of a bucket; <see cref="LogIndex.None"/> if it was never written, or its keyspace is not in the cut.</summary>
    public LogIndex IndexOf(BucketId bucket) => Placement.Contains(bucket) && !Unavailable.Contains(bucket.Keyspace) ? _first.CommitOf(bucket) : LogIndex.None;

    /// <summary>The silos that should retain the state of a bucket, starting with those of the local datacenter.</summary>
    public List<DatacenterId> SourcesOf(BucketId bucket) =>
        [.. _second.EndingAt(bucket, IndexOf(bucket)).OrderBy(source => Placement.Topology.HomeOf(source) != Placement.Topology.HomeOf(_silo.Local))];

    /// <summary>Returns a bucket, followed by its child if the cut has one from an open doubling.</summary>
    public BucketId[] HalvesOf(BucketId bucket) =>
        bucket with { Number = Placement.RangeOf(bucket).Child.Number } is var child && IndexOf(child) != LogIndex.None ? [bucket, child] : [bucket];

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _silo.Announce(_keep with { Step = CutStep.Release });
    }
}
