using OrleansStore.Datacenters.Growth;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Silos;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class LoadMeterTests
{
    [Fact]
    public void Means_CoverFiveMinutes_AndAreShortAfterAStartOrAnArrival()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Spares = 1 });
        store.AddSilo(2, seed: 1);
        store.AwaitBalance();
        store.World.RunFor(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 20; i++)
        {
            KeyspaceCalls.Write(store, 1, "default", $"key-{i}", "1");
        }

        Assert.True(MeasureAfter(seconds: 10) is { HasJustStarted: true, HasShortMeans: true, Replicas: [{ Rate: > 0 }, ..] });
        Assert.True(MeasureAfter(seconds: 320) is { HasJustStarted: false, HasShortMeans: false, Replicas: [{ Rate: 0 }, ..] });

        store.ChangeSilo(1, SiloChangeKind.Drain);
        store.AwaitBalance();
        Assert.True(MeasureAfter(seconds: 10) is { HasJustStarted: false, HasShortMeans: true });

        SiloLoad MeasureAfter(int seconds)
        {
            store.World.RunFor(TimeSpan.FromSeconds(seconds));
            var silo = store[2].Buckets;
            return store.Run(2, () => LoadSurvey.AskAsync(silo, silo.Placement.Topology.Silos))[silo.Local];
        }
    }
}
