using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;

namespace OrleansStore.Simulation;

[Trait("Category", "Simulation")]
public sealed class StaleTopologyTests
{
    [Fact]
    public void ChangeOfAKeyspace_TakesEffect_EvenIfItLooksRedundantToASiloThatWasCutOff()
    {
        using var store = new VirtualCluster();
        var original = new KeyspaceWish("orders") { Primary = "dc1" };
        store.PutKeyspace(original);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        store.Cut(3);
        store.Run(1, async () => await store[1].Store.PutKeyspaceAsync(original with { Primary = "dc2" }, default));

        var reversal = store.Begin(3, async () => await store[3].Store.PutKeyspaceAsync(original, default));
        store.World.RunFor(TimeSpan.FromMilliseconds(100));
        store.Heal(3);
        store.Finish(reversal);

        Assert.Equal(VirtualCluster.IdOf(1), store[3].Uplink.Topology.FindKeyspace("orders")!.Primary);
    }
}
