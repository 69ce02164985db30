using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Files;

/// <summary>Files and their versions through a cluster client.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class ClusterClientFileTests(SharedClusters shared) : FileBehaviour
{
    protected override IStore Store { get; } = shared.Clusters.Client(0);
}
