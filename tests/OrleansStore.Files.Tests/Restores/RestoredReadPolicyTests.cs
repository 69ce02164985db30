using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Restores;

[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class RestoredReadPolicyTests : IDisposable
{
    private static readonly KeyspaceWish Config = new("config") { Buckets = 1, Policy = new KeyspacePolicy { Reads = ReadPolicy.Local } };

    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void LocalReads_SurviveOtherChanges_AndARestore()
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(Config);
        store.PutKeyspace(Config with { Policy = new KeyspacePolicy { QuotaBytes = 1000 } });
        var spec = new RestoreSpec(store.TakeBackup());
        var restored = _scene.Start(datacenters: 1);

        restored.Restore(spec);

        Assert.True(restored[1].Uplink.Topology.FindKeyspace(Config.Name)!.Rules.ReadsLocally);
    }
}
