using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Tables.StoredLeader;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>Counts the lookups and flushes that writes cause in a bucket with tables.</summary>
[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class WriteCostTests
{
    private const int Records = 32;
    private const int ValueBytes = 1000;

    private readonly StoredLeader _leader = new([.. Enumerable.Range(0, Records).Select(static number => Put(number))]);
    private int _lookups;

    public WriteCostTests() => (_leader.Tables.IsSlow, _leader.Tables.OnRead) = (true, () => _lookups++);

    [Theory]
    [InlineData(false, 0, Records / 8)]
    [InlineData(false, Records, Records / 8)]
    [InlineData(true, 0, 0)]
    [InlineData(true, Records, 0)]
    public void Puts_LookUpEachKeyOnce_AndShareTheirBackgroundReads(bool isCached, int first, int backgroundReads)
    {
        _leader.Tables.IsCached = isCached;
        _leader.Submit(Write(Put(-1)));
        var (lookups, reads) = (_lookups, _leader.BackgroundReads);

        var replies = _leader.Submit(Enumerable.Range(first, Records).Select(static number => Write(Put(number))));

        Assert.Equal((Records, backgroundReads), (_lookups - lookups, _leader.BackgroundReads - reads));
        Assert.Equal(Records, replies.Count(static reply => reply.Write!.Status == WriteStatus.Applied));
        Assert.All(Enumerable.Range(first, Records), number => Assert.Equal(number < Records ? 2UL : 1UL, VersionOf(number)));
    }

    [Fact]
    public void PutsOfOneKey_BuildOnEachOther_AlthoughAllWereLookedUpBefore()
    {
        _leader.Submit(Write(Put(1)), Write(Put(1)), Write(Put(2)), Write(Operation.Delete(KeyOf(2))), Write(Put(2)));

        Assert.Equal((3UL, 1UL), (VersionOf(1), VersionOf(2)));
    }

    [Theory]
    [InlineData(0, long.MaxValue, long.MaxValue, 1)]
    [InlineData(3, long.MaxValue, long.MaxValue, 8)]
    [InlineData(3, 64L << 20, long.MaxValue, 2)]
    [InlineData(3, long.MaxValue, 768L << 20, 3)]
    [InlineData(3, long.MaxValue, 0, 1)]
    public void Flush_FollowsAMebibyteOfLogForEachSlot_IfMemoryAndDiskAllow(int slotBits, long maxRangeBytes, long freeBytes, int mebibytes)
    {
        (_leader.Replica.Conditions.Share, _leader.Replica.Tables.MaxRangeBytes) = (new BucketShare(slotBits, Splits: 0), maxRangeBytes);
        _leader.Replica.Conditions.ReadFreeBytes = () => freeBytes;

        var puts = 0;
        for (; !_leader.HasOrderedSnapshot && puts < 1000; puts++)
        {
            _leader.Submit(Write(Put(0, valueBytes: 64 << 10)));
        }

        Assert.Equal(16 * mebibytes, puts);
    }

    [Fact]
    public void PageOfThePast_DoesNotDelayWrites_EvenIfTheTablesAreFast()
    {
        _leader.Tables.IsSlow = false;
        var past = ReadMoment.At(_leader.Replica.State.Revision);
        _leader.Submit(Write(Put(-1)));

        var reply = Assert.Single(_leader.Submit(new PageRequest(new ScanRequest(NamespaceId.Default) { Moment = past }, MonotonicTime.Never)));

        Assert.Equal((Records, 1), (reply.Page!.Records.Length, _leader.BackgroundReads));
    }

    private static StoreKey KeyOf(int number) => Make.Key($"key-{number}");

    private static Operation Put(int number, int valueBytes = ValueBytes) => Operation.Put(KeyOf(number), new byte[valueBytes]);

    private ulong VersionOf(int number) => _leader.Replica.State.Records.TryGet(KeyOf(number), out var record) ? (ulong)record.Version : 0;
}
