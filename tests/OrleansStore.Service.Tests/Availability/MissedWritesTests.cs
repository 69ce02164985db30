using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Tests.Availability;

/// <summary>What a datacenter lacks that was away.</summary>
[Trait("Category", "Unit")]
public sealed class MissedWritesTests
{
    private static readonly BucketId Bucket = new(3);
    private static readonly PlacementMap Placement = PlacementMap.Create(Topology.Create(new TopologyDraft
    {
        Datacenters = [.. Enumerable.Range(1, 3).Select(number => new Datacenter(Id(number), $"dc{number}"))],
        BucketCount = 8,
    }));

    private readonly MissedWrites _missed = new(Placement, Id(1));

    [Fact]
    public void NothingIsMissing_WhereWhatIsStoredAgrees()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(5, 5), Report(5, 5))));
        Assert.Empty(_missed.Buckets);
    }

    // An entry that a client was told of may be on the log of one other datacenter alone, of those that are left, and not be known to be committed there.
    [Fact]
    public void WhatStandsInAnotherLog_IsMissing_ThoughNobodyKnowsItToBeCommitted()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(6, 5), null)));
        Assert.Equal([Bucket], _missed.Buckets);
    }

    [Fact]
    public void ABusyBucket_IsDone_WhenItHasWhatThereWasAtFirst()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(9, 8), Report(9, 8))));
        _missed.Follow(Report(8, 8), Others(Report(20, 20), Report(20, 20)));
        Assert.Equal([Bucket], _missed.Buckets);
        _missed.Follow(Report(9, 9), Others(Report(30, 30), Report(30, 30)));
        Assert.Empty(_missed.Buckets);
        Assert.True(_missed.IsKnown);
    }

    [Fact]
    public void TheEndOfALog_ThatWasNotCommitted_IsNotWaitedFor()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(9, 5), Report(5, 5))));
        _missed.Follow(Report(6, 6), Others(Report(6, 6), Report(6, 6)));
        Assert.Empty(_missed.Buckets);
    }

    [Fact]
    public void NothingIsKnown_BeforeAMajorityHasAnswered()
    {
        Assert.False(_missed.TryCompare(Report(5, 5), Others(null, null)));
        Assert.False(_missed.IsKnown);

        // Somebody who joins has forgotten what was there.
        Assert.False(_missed.TryCompare(Report(5, 5), Others(new PositionReport(isJoining: true, []), null)));
        Assert.True(_missed.TryCompare(Report(5, 5), Others(new PositionReport(isJoining: true, []), Report(5, 5))));
    }

    [Fact]
    public void BucketsWithoutAMajorityInReach_AreLeftForLater()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), new Dictionary<DatacenterId, PositionAnswer>()));
        Assert.Empty(_missed.Buckets);
    }

    [Fact]
    public void ABucket_IsNotFollowed_AfterItsMajorityWasLost()
    {
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(9, 9), Report(9, 9))));
        _missed.Follow(Report(5, 5), new Dictionary<DatacenterId, PositionAnswer>());
        Assert.Empty(_missed.Buckets);
    }

    [Fact]
    public void TheLogOfAStoppedReplica_IsNotWaitedFor()
    {
        var stopped = new PositionReport(isJoining: false, [new ReplicaPosition(Bucket, Votes: false, new LogIndex(9), new LogIndex(5))]);
        Assert.True(_missed.TryCompare(Report(5, 5), Others(stopped, Report(5, 5))));
        Assert.Empty(_missed.Buckets);
    }

    [Fact]
    public void ReplicasThatHaveStopped_AreNotWaitedFor()
    {
        var stopped = new PositionReport(isJoining: false, [new ReplicaPosition(Bucket, Votes: false, new LogIndex(5), new LogIndex(5))]);
        Assert.True(_missed.TryCompare(stopped, Others(Report(9, 9), Report(9, 9))));
        Assert.Empty(_missed.Buckets);
        Assert.True(_missed.TryCompare(Report(5, 5), Others(Report(9, 9), Report(9, 9))));
        _missed.Follow(stopped, Others(Report(9, 9), Report(9, 9)));
        Assert.Empty(_missed.Buckets);
    }

    // The last that the replica here was told is that it votes.
    [Fact]
    public void ABucketThatHasMovedAway_IsNotWaitedFor()
    {
        var founders = Placement.Topology.Datacenters;
        var topology = Placement.Topology.Replace(Placement.Topology.ToDraft()
            with { Datacenters = [founders[0] with { IsDraining = true }, founders[1], founders[2], new Datacenter(Id(4), "dc4")] });
        var missed = new MissedWrites(PlacementMap.Create(topology), Id(1));
        var (before, after) = (Told(9, 1, 2, 3), Told(20, 2, 3, 4));
        Assert.True(missed.TryCompare(Told(5, 1, 2, 3), Others(before, before)));
        Assert.Equal([Bucket], missed.Buckets);

        missed.Follow(Told(5, 1, 2, 3), new Dictionary<DatacenterId, PositionAnswer> { [Id(2)] = new(after), [Id(3)] = new(after), [Id(4)] = new(after) });
        Assert.Empty(missed.Buckets);

        static PositionReport Told(ulong last, params int[] voters) =>
            new(isJoining: false, [new ReplicaPosition(Bucket, Votes: true, new LogIndex(last), new LogIndex(last))
        {
            Voters = KnownVoters.Pack(voters.Select(static voter => ReplicaId.Create((ushort)voter, 1))),
        }]);
    }

    private static DatacenterId Id(int number) => new((ushort)number);

    private static PositionReport Report(ulong last, ulong commit) =>
        new(isJoining: false, [new ReplicaPosition(Bucket, Votes: true, new LogIndex(last), new LogIndex(commit))]);

    // Both can be reached; null for one that has not answered.
    private static Dictionary<DatacenterId, PositionAnswer> Others(PositionReport? second, PositionReport? third) =>
        new() { [Id(2)] = new(second), [Id(3)] = new(third) };
}
