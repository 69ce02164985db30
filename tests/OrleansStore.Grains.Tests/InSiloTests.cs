using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests;

/// <summary>The flavour of grains in a silo that runs the store: no message at all.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Slow")]
public sealed class InSiloTests(SharedClusters shared) : StoreBehaviour
{
    protected override IStore Store { get; } = shared.Clusters.InSilo(1);
}
