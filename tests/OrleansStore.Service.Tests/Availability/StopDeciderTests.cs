using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Tests.Availability;

/// <summary>Whether the others can do without a datacenter.</summary>
[Trait("Category", "Unit")]
public sealed class StopDeciderTests
{
    private const int BucketCount = 8;
    private static readonly BucketId Bucket = new(3);

    [Fact]
    public void Datacenter_MayBeStopped_WhenAMajorityElsewhereHasAllThatIsCommitted()
    {
        var advice = Decide(3, Report(9), (2, Report(9)), (3, Report(9)));
        Assert.True(advice.IsSafe);
        Assert.Empty(advice.Buckets);
    }

    [Fact]
    public void WhatSpeaksAgainstIt_IsNamed_WithTheBuckets()
    {
        AssertForbidden(StopObstacle.Down, "dc3", BucketCount, Decide(3, Report(9), (2, Report(9))));
        AssertForbidden(StopObstacle.Joining, "dc3", BucketCount, Decide(3, Report(9), (2, Report(9)), (3, new PositionReport(isJoining: true, []))));
        AssertForbidden(StopObstacle.Unknown, "dc3", BucketCount, Decide(3, Report(9), (2, Report(9)), (3, null)));
        var behind = Decide(3, Report(9), (2, Report(9)), (3, Report(5)));
        AssertForbidden(StopObstacle.Behind, "dc3", 1, behind);
        Assert.Equal(Bucket, Assert.Single(behind.Buckets));
        Assert.Equal("Datacenter dc3 is behind in 1 buckets, by up to 4 entries.", behind.Obstacles[0].Text);
    }

    // What another one knows to be committed counts, too: this one may itself be behind.
    [Fact]
    public void WhatIsCommitted_IsWhatAnybodyKnows() => AssertForbidden(StopObstacle.Behind, "dc3", 1, Decide(3, Report(5), (2, Report(9)), (3, Report(5))));

    [Fact]
    public void AMajorityIsEnough_WhereThereAreMoreReplicas() => Assert.True(Decide(5, Report(9), (2, Report(9)), (3, Report(9)), (4, Report(9))).IsSafe);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void TwoReplicas_CannotDoWithoutOne(int datacenters)
    {
        var advice = Decide(datacenters, Report(9), [.. Enumerable.Range(2, datacenters - 1).Select(number => (number, (PositionReport?)Report(9)))]);
        AssertForbidden(StopObstacle.TooFewReplicas, null, BucketCount, advice);
    }

    // Whoever has not heard of a keyspace lists none of its buckets, as does a founder that has never written to them.
    [Theory]
    [InlineData(1, 4, "Datacenter dc3 has not yet received the topology that 4 buckets use.")]
    [InlineData(3, 0, "Datacenter dc3 uses a newer topology, which this datacenter has not received yet.")]
    public void Datacenter_MayNotBeStopped_WhileAnotherOneKnowsOtherKeyspaces(ulong third, int buckets, string text)
    {
        var placement = PlacementMap.Create(TopologyOf(3).AddKeyspace("new", new BucketCount(4), static datacenter => ReplicaId.Create(datacenter.Value, 1)));
        var answers = new Dictionary<DatacenterId, PositionAnswer> { [new(2)] = AnswerIn(2), [new(3)] = AnswerIn(third) };
        var decider = new StopDecider(placement, new DatacenterId(1));

        var advice = decider.Decide(new Dictionary<BucketId, LogIndex>(), answers);

        AssertForbidden(StopObstacle.OtherTopology, "dc3", buckets, advice);
        Assert.Equal(text, advice.Obstacles[0].Text);
        answers[new(3)] = AnswerIn(2);
        Assert.True(decider.Decide(new Dictionary<BucketId, LogIndex>(), answers).IsSafe);

        static PositionAnswer AnswerIn(ulong epoch) => new(new PositionReport(isJoining: false, []) { Epoch = new Epoch(epoch) });
    }

    [Fact]
    public void AssignedVoters_ProveNothing_WhileTheyDisagreeAboutTheGroup()
    {
        var topology = TopologyOf(3).PutSilos(new StoreSilo(new(4), new(2), "dc2-2"));
        var answers = new Dictionary<DatacenterId, PositionAnswer> { [new(2)] = Claim(0b0111), [new(3)] = Claim(0b1101) };

        var advice = new StopDecider(PlacementMap.Create(topology), new(1)).Decide(new Dictionary<BucketId, LogIndex>(), answers);

        AssertForbidden(StopObstacle.Unknown, null, BucketCount, advice);

        PositionAnswer Claim(ulong voters) => new(new PositionReport(
            isJoining: false,
            PlacementMap.Create(topology).AllBuckets.Select(bucket => new ReplicaPosition(bucket, true, new(1), new(1)) { Voters = voters })));
    }

    private static Topology TopologyOf(int datacenters) => Topology.Create(new TopologyDraft
    {
        Datacenters = [.. Enumerable.Range(1, datacenters).Select(number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
        ReplicationFactor = datacenters,
        BucketCount = BucketCount,
    });

    private static PositionReport Report(ulong index) =>
        new(isJoining: false, [new ReplicaPosition(Bucket, Votes: true, new LogIndex(index), new LogIndex(index))]);

    // Datacenter 1 is to be stopped; whoever is not named cannot be reached.
    private static StopAdvice Decide(int datacenters, PositionReport own, params (int Number, PositionReport? Report)[] others)
    {
        var placement = PlacementMap.Create(TopologyOf(datacenters));
        var answers = others.ToDictionary(other => new DatacenterId((ushort)other.Number), other => new PositionAnswer(other.Report));
        return new StopDecider(placement, new DatacenterId(1)).Decide(StopDecider.FindCommitted(own, answers), answers);
    }

    private static void AssertForbidden(string code, string? datacenter, int buckets, StopAdvice advice)
    {
        Assert.False(advice.IsSafe);
        Assert.Equal((code, datacenter, buckets), (advice.Obstacles[0].Code, advice.Obstacles[0].Datacenter, advice.Obstacles[0].Buckets));
        Assert.Equal(buckets, advice.BucketCount);
    }
}
