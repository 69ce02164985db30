using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests;

/// <summary>Ranges over a cluster client, whose messages are serialized.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class ClusterClientRangeTests(SharedClusters shared) : RangeBehaviour
{
    protected override IStore Store { get; } = shared.Clusters.Client(0);
}
