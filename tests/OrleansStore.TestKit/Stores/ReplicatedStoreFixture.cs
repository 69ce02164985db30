namespace OrleansStore.TestKit.Stores;

/// <summary>A store of three datacenters in memory.</summary>
public sealed class ReplicatedStoreFixture : StoreFixture
{
    public ReplicatedStoreFixture() => Names = ["dc1", "dc2", "dc3"];
}
