using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>Tests the log that a witness stores for a lagging voter. Replica 1 leads, replica 2 lags, and replica 3 is the witness.</summary>
[Trait("Category", "Unit")]
public sealed class WitnessLogTests
{
    private const int ValueBytes = 256 * 1024;

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);

    public WitnessLogTests()
    {
        Witness.RetainedLog.IsEnabled = true;
        _group.Elect(1);
        _group[1].Replica.FollowWitness(_group.Time, new ReplicaId(3), hasItsMembers: true);
        _group.Tick(10);
        Assert.True(Witness.State.IsHollow);
        _group[2].IsCut = true;
    }

    private BucketReplica Witness => _group[3].Replica;

    private long StoredBytes => _group[3].Stored.Sum(static entry => (long)entry.Data.Length);

    [Fact]
    public void Writes_SurviveTheLeader_WhenTheWitnessIsShortOfMemory()
    {
        Witness.IsMemoryShort = true;
        Write(40);

        (_group[1].IsCut, _group[2].IsCut) = (true, false);

        AssertVoterTakesOver(keys: 40);
        Assert.NotEqual(0, _group[3].LogReads);
    }

    [Fact]
    public void LastCopy_IsKept_WhenTheDiskFillsAfterTheLeaderIsLost()
    {
        Write(40);
        _group[1].IsCut = true;
        _group.Tick(100);

        Witness.IsSpaceShort = true;
        _group.Tick(5);
        Witness.IsSpaceShort = false;
        _group[2].IsCut = false;

        AssertVoterTakesOver(keys: 40);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void StoredLog_IsKeptWhole_UntilTheVoterHasCaughtUp(bool isSpaceShort)
    {
        Witness.IsSpaceShort = isSpaceShort;
        Write(100);
        Assert.InRange(StoredBytes, 100 * ValueBytes, 101 * ValueBytes);

        _group[2].IsCut = false;
        _group.Tick(50);
        _group[1].Replica.Unreachable = [new ReplicaId(3)];
        _group.Tick(1);
        _group[1].Replica.Unreachable = [];
        _group.Tick(5);

        Assert.InRange(StoredBytes, 0, ValueBytes - 1);
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Put($"key-{i}", new string('x', ValueBytes)))).Status);
        }

        _group.Tick(5);
        Witness.RequestSnapshot(Witness.Applied);
        _group.Settle();
    }

    private void AssertVoterTakesOver(int keys)
    {
        _group.Tick(200);
        Assert.All(Enumerable.Range(0, keys), i => Assert.Equal(ReadStatus.Found, _group.Read(2, $"key-{i}").Status));
    }
}
