namespace OrleansStore.Consensus.Tests;

[Trait("Category", "Unit")]
public sealed class AdaptiveTimerTests
{
    private static readonly TimeSpan SlowRoundTrip = TimeSpan.FromMilliseconds(750);

    [Fact]
    public void Leader_KeepsItsRole_ThroughASilenceThatTheRoundTripExplains()
    {
        var group = CutOffLeader();

        group.Tick(55);
        Assert.Same(group[1], group.Leader);

        group.Tick(100);
        Assert.NotSame(group[1], group.Leader);
    }

    [Fact]
    public void LostLink_SkipsTheLongerTimeout()
    {
        var group = CutOffLeader();

        group[2].Core.SuspectLeader(group.Now);
        group.Tick(35);

        Assert.Equal(RaftRole.Leader, group[2].Core.Role);
    }

    private static TestGroup CutOffLeader()
    {
        var group = new TestGroup(3);
        group.Elect(1);
        for (var id = 1; id <= 3; id++)
        {
            group[id].Core.AdaptTimers(SlowRoundTrip);
        }

        group[1].IsCut = true;
        return group;
    }
}
