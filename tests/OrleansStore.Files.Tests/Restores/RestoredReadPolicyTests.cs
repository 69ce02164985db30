using OrleansStore.Backup.Restores;
using OrleansStore.Buckets.StateMachine;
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

    [Fact]
    public void LocalReads_AreRefused_BeforeTheUpgrade()
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(Config);
        var spec = new RestoreSpec(store.TakeBackup());
        var older = _scene.Start(datacenters: 1, adapt: static settings => settings with { Program = new(4, FeatureLevels.Restore, "0.3.0") });

        Assert.Contains("Local reads need feature level 4", older.Refuse(spec).Message);
        Assert.Equal(ErrorCode.NotUpgraded, Assert.Throws<StoreException>(() => older.PutKeyspace(Config)).Code);
        older.PutKeyspace(Config with { Policy = new KeyspacePolicy { Reads = ReadPolicy.Leader } });
        Assert.False(older[1].Uplink.Topology.FindKeyspace(Config.Name)!.Rules.ReadsLocally);
    }
}
