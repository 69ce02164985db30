using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Cluster;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class DistancesTests
{
    [Theory]
    [InlineData(true, 400, 80, 83, 81, 300, 90, 82, 80, 85, 81, 900)]
    [InlineData(false, 80, 83, 81)]
    [InlineData(false, 400, 150, 35, 220, 90, 18, 61, 130, 44, 20, 75)]
    [InlineData(false, 1, 30, 30, 30, 30, 30, 30, 30, 30, 30)]
    [InlineData(false, 30, 30, 30, 30, 30, 30, 30, 30, 30, 1)]
    [InlineData(false, 9, 9, 9, 9, 9, 9, 9, 9, 9)]
    public void Silo_IsDistant_OnlyIfItsRoundTripsHaveAHighFloor(bool isDistant, params int[] milliseconds)
    {
        var (peer, samples) = (new DatacenterId(2), new Queue<int>(milliseconds));
        var distances = new Distances(() => [new(peer, LinkState.Up, null) { RoundTrip = TimeSpan.FromMilliseconds(samples.Dequeue()) }]);
        for (var now = MonotonicTime.Zero; samples.Count > 0; now += TimeSpan.FromSeconds(1))
        {
            distances.Tick(now);
        }

        Assert.Equal(isDistant, distances.IsDistant(peer));
        Assert.Equal(milliseconds.Min() < 10, distances.Near.Contains(peer));
    }
}
