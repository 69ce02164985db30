using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class CoordinationTests(EtcdFixture store) : IDisposable, IClassFixture<EtcdFixture>
{
    private readonly Connection _etcd = store.Connect();

    public void Dispose() => _etcd.Dispose();

    [Fact]
    public async Task KeepAlives_AreAnsweredInOrder_AndARevokedLeaseTakesItsKeys()
    {
        var (kept, revoked) = (await _etcd.GrantAsync(), await _etcd.GrantAsync());
        await Task.WhenAll(_etcd.PutAsync("kept", lease: kept), _etcd.PutAsync("revoked", lease: revoked));
        await _etcd.Leases.LeaseRevokeAsync(new() { ID = revoked });
        using var stream = _etcd.Leases.LeaseKeepAlive();
        var ids = Enumerable.Range(0, 200).Select(i => i % 3 == 0 ? revoked : kept).ToArray();

        foreach (var id in ids)
        {
            await stream.RequestStream.WriteAsync(new() { ID = id });
        }

        await stream.RequestStream.CompleteAsync();
        var responses = await stream.ResponseStream.ReadAllAsync().ToListAsync();
        Assert.Equal(ids.Select(id => (id, id == kept ? 600L : 0)), responses.Select(response => (response.ID, response.TTL)));
        Assert.Equal(kept, Assert.Single((await _etcd.ListAsync()).Kvs).Lease);
    }

    [Fact]
    public async Task Lock_IsHeldByOneCallerAtATime()
    {
        await _etcd.PutAsync("count", "");

        await Task.WhenAll(Enumerable.Range(0, 12).Select(async _ =>
        {
            var held = await _etcd.Locks.LockAsync(new() { Name = _etcd.Key("lock"), Lease = await _etcd.GrantAsync() });
            await _etcd.PutAsync("count", (await _etcd.GetAsync("count")).Kvs[0].Value.ToStringUtf8() + "x");
            await _etcd.Locks.UnlockAsync(new() { Key = held.Key });
        }));

        Assert.Equal(12, Assert.Single((await _etcd.ListAsync()).Kvs).Value.Length);
    }

    [Fact]
    public async Task Waiter_LeavesTheQueue_WhenItGivesUpOrItsLeaseEnds()
    {
        var held = await _etcd.Locks.LockAsync(new() { Name = _etcd.Key("lock") });
        var ending = await _etcd.GrantAsync();
        var expired = _etcd.Locks.LockAsync(new() { Name = _etcd.Key("lock"), Lease = ending });
        using (_etcd.Locks.LockAsync(new() { Name = _etcd.Key("lock"), Lease = await _etcd.GrantAsync() }))
        {
            await Until.TrueAsync("both wait", async () => (await _etcd.ListAsync()).Count == 3);
        }

        await _etcd.Leases.LeaseRevokeAsync(new() { ID = ending });

        await RefusedAsync(StatusCode.Unknown, "mutex: session is expired", expired.ResponseAsync);
        await Until.TrueAsync("only the holder is left", async () => (await _etcd.ListAsync()).Kvs is [var only] && only.Key == held.Key);
    }

    [Fact]
    public async Task Observer_SeesEveryLeaderAndValue_AndAFormerLeaderCannotProclaim()
    {
        var name = _etcd.Key("election");
        var first = await _etcd.Elections.CampaignAsync(new() { Name = name, Lease = await _etcd.GrantAsync(), Value = Bytes("one") });
        using var observer = _etcd.Elections.Observe(new() { Name = name });
        List<V3Electionpb.LeaderResponse> seen = [await NextAsync(observer.ResponseStream)];
        var second = _etcd.Elections.CampaignAsync(new() { Name = name, Lease = await _etcd.GrantAsync(), Value = Bytes("two") });

        await _etcd.Elections.ProclaimAsync(new() { Leader = first.Leader, Value = Bytes("again") });
        await _etcd.Elections.ResignAsync(new() { Leader = first.Leader });

        seen.AddRange(await NextAsync(observer.ResponseStream), await NextAsync(observer.ResponseStream));
        Assert.Equal(["one", "again", "two"], seen.Select(response => response.Kv.Value.ToStringUtf8()));
        Assert.Equal(seen[^1].Kv.Key, (await second).Leader.Key);
        await RefusedAsync(StatusCode.Unknown, "election: not leader", _etcd.Elections.ProclaimAsync(new() { Leader = first.Leader }).ResponseAsync);
    }
}
