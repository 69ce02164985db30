using OrleansStore.Backup.Cuts;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Embedded.Tests.Cuts;

[Trait("Category", "Unit")]
public sealed class PositionRoundTests
{
    private static readonly BucketId Bucket = new(0);
    private static readonly PlacementMap Placement = PlacementMap.Create(Topology.Create(new TopologyDraft
    {
        Datacenters = [.. Enumerable.Range(1, 3).Select(static number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
        BucketCount = 1,
    }));

    [Theory]
    [InlineData("Confirmed", 5UL, 5UL, 9UL)]
    [InlineData("Confirmed", 5UL, 3UL)]
    [InlineData("Longer", 5UL, 6UL, 6UL)]
    [InlineData("Longer", 5UL, 6UL)]
    [InlineData("TooFewVoters", 5UL)]
    public void Index_IsConfirmed_OnlyByAMajorityWithoutALaterEntry(string expected, params ulong[] ends) =>
        Assert.Equal(expected, RoundOf([.. ends.Select(static end => Report(end))]).Compare(Bucket, new LogIndex(5)).ToString());

    [Fact]
    public void Replica_DoesNotCount_WhenItDoesNotVoteOrHasAnotherTopology()
    {
        Assert.Equal(LogComparison.TooFewVoters, RoundOf(Report(5), Report(0, votes: false)).Compare(Bucket, new LogIndex(5)));
        Assert.Equal(LogComparison.TooFewVoters, RoundOf(Report(5), Report(5, epoch: 2)).Compare(Bucket, new LogIndex(5)));
    }

    [Fact]
    public void Position_IsTheLastCommittedEntry_NotTheEndOfALog() =>
        Assert.Equal(new LogIndex(4), RoundOf(Report(9, commit: 3), Report(4, commit: 4)).CommitOf(Bucket));

    private static PositionReport Report(ulong last, ulong commit = 0, bool votes = true, ulong epoch = 1) =>
        new(isJoining: false, [new ReplicaPosition(Bucket, votes, new LogIndex(last), new LogIndex(commit))]) { Epoch = new Epoch(epoch) };

    private static PositionRound RoundOf(params PositionReport[] reports) =>
        new(Placement, reports.Select(static (report, i) => (new DatacenterId((ushort)(i + 1)), (PositionReport?)report)));
}
