using OrleansStore.Embedded.Testing;

namespace OrleansStore.Embedded.Tests.Links;

[Trait("Category", "Simulation")]
public sealed class OutageReasonTests
{
    [Fact]
    public void BothSidesOfALink_ReportTheLatestError_AndTheStartOfTheOutage()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        store.Kill(2);
        store.RunUntil(() => !store[1].Buckets.IsReachable(new(2)) && !store[3].Buckets.IsReachable(new(2)));
        var since = ReasonAt(3).Split(" (down since ")[1];

        store.World.RunFor(TimeSpan.FromSeconds(10));

        // dc1 dials the link, and dc3 accepts it.
        Assert.Equal($"{ReasonAt(1).Split(" (down since ")[0]} (down since {since}", ReasonAt(3));

        string ReasonAt(int number) => store[number].Buckets.Links().Single(static link => link.Peer.Value == 2).Reason!;
    }
}
