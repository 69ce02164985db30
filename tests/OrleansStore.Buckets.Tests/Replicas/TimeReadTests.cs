using System.Text;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>A replica shows a time only once no write can get that time any more.</summary>
[Trait("Category", "Unit")]
public sealed class TimeReadTests
{
    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);

    public TimeReadTests()
    {
        _group.Elect(1);
        _group.Tick(1);
        Write("old");
        _group.Tick(10);
    }

    [Fact]
    public void Read_StaysTheSame_WhenTheClockFallsBehindByLessThanASecond()
    {
        var time = _group.Time.Wall;
        Assert.Equal((ReadStatus.Throttled, TimeSpan.FromSeconds(1)), (ReadAt(time).Status, ReadAt(time).RetryAfter));
        _group.SetWallClocks(TimeSpan.FromSeconds(1));
        Assert.Equal("old", TextOf(ReadAt(time)));

        _group.SetWallClocks(TimeSpan.FromMilliseconds(-999));
        Write("new");

        Assert.Equal("old", TextOf(ReadAt(time)));
    }

    [Fact]
    public void Read_NeedNotWait_OnceALaterWriteIsApplied()
    {
        var time = _group.Time.Wall;
        _group.Tick(1);
        Write("new");

        Assert.Equal("old", TextOf(ReadAt(time)));
    }

    [Fact]
    public void Read_WaitsForAWrite_ThatHasAnEarlierTimeAndIsNotCommitted()
    {
        (_group[2].IsCut, _group[3].IsCut) = (true, true);
        _group.Submit(1, new WriteRequest(default, Transaction.Of(Put("key", "new")), _group.Later));
        _group.Settle();
        var time = _group.Time.Wall;
        _group.SetWallClocks(TimeSpan.FromSeconds(2));
        Assert.Equal(ReadStatus.Throttled, ReadAt(time).Status);

        (_group[2].IsCut, _group[3].IsCut) = (false, false);
        _group.Tick(20);

        Assert.Equal("new", TextOf(ReadAt(time)));
    }

    private static string TextOf(ScanPage page) => Encoding.UTF8.GetString(Assert.Single(page.Records).Value.Span);

    private void Write(string value) => Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Put("key", value))).Status);

    private ScanPage ReadAt(WallTime time) =>
        _group.Ask(1, new PageRequest(new ScanRequest(NamespaceId.Default) { Moment = ReadMoment.At(time) }, _group.Later)).Page!;
}
