using OrleansStore.Cli.Supervision;

namespace OrleansStore.Cli.Tests.Supervision;

[Trait("Category", "Unit")]
public sealed class StopScheduleTests
{
    private readonly StopSchedule _schedule = new(new StopTimes(Grace: Seconds(30), ExpiryGrace: Seconds(5)), deadline: Seconds(20));

    [Theory]
    [InlineData(30, null, 30, 7.5)]
    [InlineData(1, null, 30, 0.25)]
    [InlineData(3600, null, 30, 30)]
    [InlineData(10, 4, 4, 4)]
    [InlineData(10, 60, 60, 5)]
    [InlineData(10, 0, 0, 0)]
    public void ExpiryGrace_FitsIntoTheTimeToLive(int timeToLive, int? option, double grace, double expiryGrace) =>
        Assert.Equal(new StopTimes(Seconds(grace), Seconds(expiryGrace)), StopTimes.For(Seconds(timeToLive), option is { } given ? Seconds(given) : null));

    [Fact]
    public void Command_IsTerminatedEarly_AndKilledAtTheDeadline_WithoutRenewal()
    {
        Assert.Equal(Seconds(15), _schedule.NextSignalAt);
        _schedule.NoteTerminated(Seconds(15));
        Assert.Equal((Seconds(20), StopCause.LockLost), (_schedule.NextSignalAt, _schedule.Cause));
    }

    [Fact]
    public void RequestedStop_GetsTheWholeGraceTime_OnlyWhileTheLockIsRenewed()
    {
        _schedule.RequestStop(Seconds(1));
        _schedule.NoteTerminated(Seconds(1));
        Assert.Equal(Seconds(20), _schedule.NextSignalAt);
        _schedule.Renew(Seconds(100));
        Assert.Equal((Seconds(31), StopCause.Requested), (_schedule.NextSignalAt, _schedule.Cause));
    }

    [Fact]
    public void LostLock_ShortensTheGraceTime_AndIsNotRenewed()
    {
        _schedule.LoseLock(Seconds(2));
        _schedule.Renew(Seconds(100));
        Assert.InRange(_schedule.NextSignalAt, TimeSpan.MinValue, Seconds(2));
        _schedule.NoteTerminated(Seconds(2));
        Assert.Equal((Seconds(2) + StopSchedule.LostGrace, StopCause.LockLost), (_schedule.NextSignalAt, _schedule.Cause));
    }

    [Fact]
    public void DeathOfOstore_LeavesNoGraceTime()
    {
        _schedule.LoseOwner(Seconds(2));
        _schedule.NoteTerminated(Seconds(2));
        Assert.Equal(Seconds(2), _schedule.NextSignalAt);
    }

    [Fact]
    public void BackgroundProcesses_AreTerminatedShortlyAfterTheCommandHasExited()
    {
        _schedule.NoteCommandExit(Seconds(2));
        _schedule.NoteCommandExit(Seconds(2.1));
        Assert.Equal(Seconds(2) + StopSchedule.BackgroundDelay, _schedule.NextSignalAt);
        _schedule.NoteTerminated(Seconds(3));
        Assert.Equal(StopCause.BackgroundProcesses, _schedule.Cause);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
