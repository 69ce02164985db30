using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Client.Tests;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests;

/// <summary>The same as <see cref="ClusterClientTests"/> in a keyspace.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class ClusterClientKeyspaceTests(SharedClusters shared) : SpanningBehaviour
{
    protected override IStore Store { get; } = ((GrainStore)shared.Clusters.Client(0)).InKeyspace(SharedClusters.Keyspace);
}
