using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests;

/// <summary>The same as <see cref="InSiloTests"/> in a keyspace.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class InSiloKeyspaceTests(SharedClusters shared) : SpanningBehaviour
{
    protected override IStore Store { get; } = shared.Clusters.InSilo(1).InKeyspace(SharedClusters.Keyspace);
}
