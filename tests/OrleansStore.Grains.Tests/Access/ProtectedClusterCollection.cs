namespace OrleansStore.Grains.Tests.Access;

/// <summary>The tests that share a cluster with access control.</summary>
[CollectionDefinition(Name)]
public sealed class ProtectedClusterCollection : ICollectionFixture<ProtectedCluster>
{
    public const string Name = "a cluster with access control";
}
