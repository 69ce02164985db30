using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class TickCounterTests
{
    private readonly TickSchedule _schedule = new();

    [Fact]
    public void Ticks_NeedNoPass_UntilABucketIsDue()
    {
        var counter = new TickCounter(_schedule);
        Assert.True(_schedule.TryBeginPass());
        counter.SetDueIn(3);
        for (var tick = 1; tick < 3; tick++)
        {
            Assert.False(_schedule.TryBeginPass());
            _schedule.CompleteTick();
        }

        Assert.True(_schedule.TryBeginPass());
        counter.OnDelivering();
        _schedule.CompleteTick();
        Assert.Equal(2, counter.TakeSkipped());
    }

    // A bucket that always has a turn just before the pass reaches it would otherwise never send a heartbeat.
    [Fact]
    public void Bucket_StaysDue_WhenATurnRunsDuringThePass()
    {
        var counter = new TickCounter(_schedule);
        counter.SetDueIn(1);
        Assert.True(_schedule.TryBeginPass());

        Assert.Equal(0, counter.TakeSkipped());
        counter.SetDueIn(1);

        Assert.Equal(_schedule.Completed + 1, counter.Due);
    }
}
