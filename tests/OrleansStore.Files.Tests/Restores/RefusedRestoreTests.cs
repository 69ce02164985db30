using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>A restore that cannot succeed changes nothing.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class RefusedRestoreTests : IDisposable
{
    private readonly RestoreScene _scene = new();
    private readonly VirtualCluster _original;

    public RefusedRestoreTests()
    {
        _original = _scene.Start();
        _original.PutKeyspace(new KeyspaceWish("orders") { Buckets = 2, Primary = "dc3", Policy = new KeyspacePolicy { Synchronous = ["dc2", "dc3"] } });
        _original.Fill(20, "orders");
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void DamagedBackup_IsRefused_BeforeTheOriginalIsReplaced()
    {
        _original.Put(1, "file", ClusterCalls.RandomBytes(10_000), "orders");
        var spec = new RestoreSpec(_original.TakeBackup()) { Replaces = true };
        _original.Write("later", "1", "orders");
        var epoch = _original[1].Uplink.Topology.Epoch;
        var objects = _scene.Target.Objects;
        var names = _scene.Target.Names().Where(static name => name.Split('/')[1] is "chunks" or "blobs" or "manifests").ToList();
        Assert.True(names.Count >= 4);

        foreach (var name in names)
        {
            var intact = objects[name];
            foreach (var damaged in (byte[][])[intact[..^1], [.. intact[..^9], (byte)~intact[^9], .. intact[^8..]]])
            {
                objects[name] = damaged;
                Assert.Equal(ErrorCode.BackupDamaged, _original.Refuse(spec).Code);
            }

            objects.Remove(name);
            Assert.True(_original.Refuse(spec).Code is ErrorCode.BackupDamaged or ErrorCode.NotFound);
            objects[name] = intact;
        }

        Assert.Equal(epoch, _original[1].Uplink.Topology.Epoch);
        Assert.NotNull(_original.Get("later", "orders"));
    }

    [Fact]
    public void ExistingData_AreNeverOverwritten_WithoutReplace()
    {
        _original.Write("greeting", "hello");
        var spec = new RestoreSpec(_original.TakeBackup());

        Assert.Contains("Add --replace", _original.Refuse(spec).Message, StringComparison.Ordinal);
        Assert.Contains("Add --replace", _original.Refuse(spec with { Keyspace = "orders", As = "default" }).Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.NotFound, _original.Refuse(spec with { Keyspace = "other" }).Code);
        RestoreSpec[] invalid = [spec with { As = "copy" }, spec with { Keyspace = "orders", As = "a/b" }, spec with { Keyspace = "orders", As = "" }];
        Assert.All(invalid, each => Assert.Equal(ErrorCode.BadRequest, _original.Refuse(each).Code));

        Assert.Equal("default orders", _original.Keyspaces());
        Assert.Equal(20, _original.List("orders").Count);
    }

    [Fact]
    public void PolicyWithUnknownDatacenters_IsReported_BeforeAnythingIsCreated()
    {
        var spec = new RestoreSpec(_original.TakeBackup());
        var store = _scene.Start(datacenters: 1);

        var refusal = store.Refuse(spec);

        Assert.Matches("keyspace orders .*'dc2'.*--default-placement", refusal.Message);
        Assert.Equal("default", store.Keyspaces());
        store.Restore(spec with { UsesDefaultPlacement = true });
        Assert.Equal(_original.List("orders"), store.List("orders"));
        Assert.Null(store.Execute(1, new ListKeyspacesRequest())[1].Primary);
    }

    [Fact]
    public void ClockThatIsBehindTheBackup_IsRefused()
    {
        _original.World.RunFor(TimeSpan.FromSeconds(20));
        var spec = new RestoreSpec(_original.TakeBackup());
        var store = _scene.Start(isClockBehind: true);

        Assert.Contains("Correct the clock", store.Refuse(spec).Message, StringComparison.Ordinal);

        store.World.RunFor(_original.Now - store.Now);
        store.Restore(spec);
    }
}
