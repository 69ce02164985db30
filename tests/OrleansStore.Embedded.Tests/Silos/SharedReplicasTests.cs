using OrleansStore.Datacenters.Silos;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Silos;

/// <summary>What several silos say of the replicas of their datacenter, put together.</summary>
[Trait("Category", "Unit")]
public sealed class SharedReplicasTests
{
    [Fact]
    public void Replica_IsAsTheSiloSaysThatHasItInMemory()
    {
        var replicas = new SharedReplicas([[Seen(1, "hibernated", term: 9), Seen(2, "leader", term: 3, isHere: true)],
            [Seen(1, "follower", term: 8, isHere: true), Seen(2, "hibernated", term: 3)]]);

        Assert.Equal(("follower", "leader"), (StateOf(replicas, 1), StateOf(replicas, 2)));
    }

    [Fact]
    public void Replica_IsAsTheNewerTermSays_WhenTwoSilosThinkThatTheyHaveIt()
    {
        var replicas = new SharedReplicas([[Seen(1, "leader", term: 4, isHere: true)], [Seen(1, "follower", term: 5, isHere: true)]]);

        Assert.Equal("follower", StateOf(replicas, 1));
    }

    [Fact]
    public void SleepingReplica_IsAsWasSeenLast_ButUnknownWhenASiloIsSilent()
    {
        SeenReplica[] one = [Seen(1, "hibernated", term: 2), Seen(2, "follower", term: 2, isHere: true)];
        SeenReplica[] other = [Seen(1, "hibernated", term: 7)];

        Assert.Equal(new Term(7), new SharedReplicas([one, other]).Find(new BucketId(1))!.Value.Term);
        var rest = new SharedReplicas([one, other, null]);
        Assert.Equal((null, "follower"), (StateOf(rest, 1), StateOf(rest, 2)));
    }

    [Fact]
    public void Replicas_AreSettled_WhenEachWasSeenToBeInSomeSilo()
    {
        SeenReplica[] one = [Seen(1, "follower", isSettled: true), Seen(2, "follower", isHere: true)];

        Assert.False(new SharedReplicas([one, [Seen(1, "hibernated"), Seen(2, "hibernated")]]).AreSettled);
        Assert.True(new SharedReplicas([one, [Seen(1, "hibernated", term: 9), Seen(2, "hibernated", isSettled: true)]]).AreSettled);
        Assert.False(new SharedReplicas([[], null]).AreSettled);
    }

    [Fact]
    public void Report_HasTheBytesThatOtherReleasesRead()
    {
        var seen = new SeenReplica(new BucketId(5), IsHere: true, IsSettled: true,
            new LocalReplicaStatus(new DatacenterId(3), new Term(7), new LogIndex(0x0201), new LogIndex(9), "candidate"));

        var bytes = ReplicaReport.Encode([seen]);

        Assert.Equal(
            $"01{Convert.ToHexString(BitConverter.GetBytes(new BucketId(5).Packed))}03030300" + "0700000000000000" + "0102000000000000" + "0900000000000000",
            Convert.ToHexString(bytes));
        Assert.Equal(seen, Assert.Single(ReplicaReport.Decode(bytes)));

        // Only once the topology has changed, which no silo of an earlier release takes part in.
        SeenReplica[] moving = [seen with { Voters = 0b1011 }, seen with { Bucket = new BucketId(6) }];
        Assert.Equal(moving, ReplicaReport.Decode(ReplicaReport.Encode(moving)));
        foreach (var bad in (byte[][])[[], [3], bytes[..^1], [.. bytes[..10], 6, .. bytes[11..]]])
        {
            Assert.Throws<CorruptionException>(() => ReplicaReport.Decode(bad));
        }
    }

    [Theory, InlineData(0, 0), InlineData(100, 100), InlineData(101, 101), InlineData(162, 162), InlineData(163, 162), InlineData(5000, 162)]
    public void Report_TellsASiblingOfEntriesThatAreStillBeingWritten(ulong last, ulong reported)
    {
        var leader = Seen(1, "leader", isHere: true);
        leader = leader with { Status = leader.Status with { Commit = new LogIndex(100) }, LastInMemory = new LogIndex(last) };

        var merged = new SharedReplicas([[Seen(1, "hibernated")], ReplicaReport.Decode(ReplicaReport.Encode([leader]))]);

        Assert.Equal(leader with { LastInMemory = new LogIndex(reported) }, Assert.Single(merged.All));
    }

    private static string? StateOf(SharedReplicas replicas, uint bucket) => replicas.Find(new BucketId(bucket))?.State;

    private static SeenReplica Seen(uint bucket, string state, ulong term = 1, bool isHere = false, bool isSettled = false) =>
        new(new BucketId(bucket), isHere, isSettled, new LocalReplicaStatus(DatacenterId.None, new Term(term), LogIndex.None, LogIndex.None, state));
}
