using Etcdserverpb;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class MinorityTests(ReplicatedEtcdFixture store) : IClassFixture<ReplicatedEtcdFixture>
{
    [Fact]
    public async Task SingleCall_IsRefusedWithoutAMajority_OnlyIfItRequiresALeader()
    {
        using var etcd = store.Connect();
        var hasLeader = new Metadata { { "hasleader", "true" } };
        var local = new RangeRequest { Key = etcd.Key("a"), Serializable = true };

        // On the connection that wrote it, the key would be visible before this member has it.
        using var writer = store.Connect();
        await writer.Keys.PutAsync(new() { Key = local.Key }, hasLeader);
        await Until.TrueAsync("this member has the key", async () => (await etcd.Keys.RangeAsync(local, hasLeader)).Count == 1);

        await Task.WhenAll(store.Datacenters.Skip(1).Select(other => other.DisposeAsync().AsTask()));

        await Until.TrueAsync("the member misses its leader", async () => await Record.ExceptionAsync(ReadAsync) is not null);
        await Connection.RefusedAsync(StatusCode.Unavailable, "etcdserver: no leader", ReadAsync());
        Assert.Single((await etcd.Keys.RangeAsync(local)).Kvs);

        Task ReadAsync() => etcd.Keys.RangeAsync(local, hasLeader).ResponseAsync;
    }
}
