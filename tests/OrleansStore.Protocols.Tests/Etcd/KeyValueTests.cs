using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Service.Status;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class KeyValueTests(EtcdFixture store) : IDisposable, IClassFixture<EtcdFixture>
{
    private readonly Connection _etcd = store.Connect();

    public void Dispose() => _etcd.Dispose();

    [Fact]
    public async Task DotnetEtcd_WritesAKey_ThatTheHttpApiReads()
    {
        using var client = new EtcdClient(store.Endpoint.ToString(), configureChannelOptions: channel => channel.Credentials = ChannelCredentials.Insecure);
        using var http = new Connection(store.HttpEndpoint);

        await client.PutAsync("greeting", "hello");

        Assert.Equal("hello", await client.GetValAsync("greeting"));
        Assert.Equal("hello", await http.Http.GetStringAsync(new Uri("/v1/keyspaces/etcd/kv/greeting", UriKind.Relative)));
    }

    [Fact]
    public async Task Keyspace_IsCreatedOnFirstUse_AtRevisionOne_AndAgainAfterItsDeletion()
    {
        var name = store.NewName();
        using var first = await ConnectAsync(name);
        using var second = await ConnectAsync(name);
        Assert.DoesNotContain(await store.Store.ListKeyspacesAsync(default), keyspace => keyspace.Name == name);

        var reads = await Task.WhenAll(first.GetAsync("a"), second.GetAsync("a"), first.GetAsync("b"));

        Assert.All(reads, read => Assert.Equal(1, read.Header.Revision));
        Assert.Equal(2, await second.PutAsync("a"));
        var created = Assert.Single(await store.Store.ListKeyspacesAsync(default), keyspace => keyspace.Name == name);
        Assert.Equal((1, TimeSpan.FromHours(1)), (created.Buckets, created.Policy.History));

        await store.Store.DeleteKeyspaceAsync(name, default);
        Assert.Empty((await first.GetAsync("a")).Kvs);
    }

    [Theory]
    [InlineData(2, 0, "has 2 buckets")]
    [InlineData(1, 60, "has a default time to live")]
    public async Task UnsuitableKeyspace_IsRefused(int buckets, int defaultSeconds, string reason)
    {
        var spec = new KeyspaceWish(store.NewName()) { Buckets = buckets, Policy = new() { DefaultTimeToLive = TimeSpan.FromSeconds(defaultSeconds) } };
        await store.Store.PutKeyspaceAsync(spec, default);
        using var etcd = await ConnectAsync(spec.Name);

        await RefusedAsync(StatusCode.FailedPrecondition, $"The keyspace {spec.Name} {reason}", etcd.PutAsync("a"));
    }

    // A count covers the whole range, not only the page, and no two writers share a revision.
    [Fact]
    public async Task ConcurrentPuts_GetDistinctRevisions_AndAPageCountsThemAll()
    {
        var revisions = await Task.WhenAll(Enumerable.Range(0, 200).Select(i => _etcd.PutAsync($"{i:000}")));

        var page = await _etcd.ListAsync(limit: 3);

        Assert.Equal(Enumerable.Range(0, 200).Select(i => revisions.Min() + i), revisions.Order());
        Assert.Equal((3, true, 200, revisions.Max()), (page.Kvs.Count, page.More, page.Count, page.Header.Revision));
    }

    [Fact]
    public async Task NestedTransaction_ComparesWithTheStateBefore_AndReadsEarlierSteps()
    {
        var missing = new Compare { Key = _etcd.Key("a"), Target = Compare.Types.CompareTarget.Version, Version = 0 };
        var inner = new TxnRequest { Compare = { missing }, Success = { new RequestOp { RequestRange = new() { Key = _etcd.Key("a") } } } };

        var response = await _etcd.Keys.TxnAsync(new() { Success = { Put("a"), new RequestOp { RequestTxn = inner } } });

        var nested = response.Responses[1].ResponseTxn;
        Assert.True(nested.Succeeded);
        Assert.Equal(response.Header.Revision, Assert.Single(nested.Responses[0].ResponseRange.Kvs).ModRevision);
    }

    [Fact]
    public async Task BadRequests_GetTheTextsThatClientsCompare_AndChangeNothing()
    {
        var (first, second) = (await _etcd.PutAsync("a"), await _etcd.PutAsync("a"));
        await _etcd.Keys.CompactAsync(new() { Revision = second });
        var twice = new TxnRequest { Failure = { Put("b"), Put("b") } };
        var wide = new TxnRequest { Success = { Enumerable.Range(0, 60).Select(i => new RequestOp { RequestTxn = new() { Success = { Reads(60) } } }) } };

        await RefusedAsync(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted", _etcd.GetAsync("a", first));
        await RefusedAsync(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision", _etcd.GetAsync("a", long.MaxValue));
        await RefusedAsync(StatusCode.NotFound, "etcdserver: requested lease not found", _etcd.PutAsync("b", lease: -5));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: the key has 1109 bytes", _etcd.PutAsync(new string('k', 1100)));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: request is too large", _etcd.PutAsync("b", new string('v', 1_600_000)));
        await RefusedAsync(StatusCode.ResourceExhausted, "", _etcd.PutAsync("b", new string('v', 2_200_000)));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: duplicate key", _etcd.Keys.TxnAsync(twice).ResponseAsync);
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: too many operations", _etcd.Keys.TxnAsync(wide).ResponseAsync);
        Assert.Equal(second, (await _etcd.GetAsync(new string('k', 1100))).Header.Revision);

        IEnumerable<RequestOp> Reads(int count) => Enumerable.Repeat(new RequestOp { RequestRange = new() { Key = _etcd.Key("a") } }, count);
    }

    [Fact]
    public async Task UnsupportedMethods_NameTheCommandToUse()
    {
        var (maintenance, cluster) = (new Maintenance.MaintenanceClient(_etcd.Channel), new Cluster.ClusterClient(_etcd.Channel));
        using var snapshot = maintenance.Snapshot(new());
        Task[] calls =
        [
            snapshot.ResponseStream.MoveNext(default),
            maintenance.HashAsync(new()).ResponseAsync,
            maintenance.MoveLeaderAsync(new()).ResponseAsync,
            maintenance.AlarmAsync(new() { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace }).ResponseAsync,
            cluster.MemberRemoveAsync(new()).ResponseAsync,
        ];

        await Task.WhenAll(calls.Select(call => RefusedAsync(StatusCode.Unimplemented, "OrleansStore does not implement", call)));
        Assert.All(calls, call => Assert.Contains("`ostore ", call.Exception!.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Hash_CoversEveryPage_AndStaysTheSameForOneRevision()
    {
        using Connection etcd = await ConnectAsync(store.NewName()), twin = await ConnectAsync(store.NewName());
        foreach (var key in new[] { "a", "b", "c" })
        {
            await Task.WhenAll(etcd.PutAsync(key, new string('v', 600_000)), twin.PutAsync(key, new string('v', 600_000)));
        }

        var before = await HashAsync(etcd);
        var revision = (await Task.WhenAll(etcd.PutAsync("z", "1"), twin.PutAsync("z", "2")))[0];

        Assert.Equal((before.Hash, -1), ((await HashAsync(twin, before.Header.Revision)).Hash, before.CompactRevision));
        Assert.NotEqual((await HashAsync(etcd, revision)).Hash, (await HashAsync(twin, revision)).Hash);
        await etcd.Keys.CompactAsync(new() { Revision = revision });
        Assert.Equal(revision, (await HashAsync(etcd)).CompactRevision);
        await RefusedAsync(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted", HashAsync(etcd, revision - 1));
        await RefusedAsync(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future", HashAsync(etcd, revision + 100));

        static Task<HashKVResponse> HashAsync(Connection client, long at = 0) =>
            new Maintenance.MaintenanceClient(client.Channel).HashKVAsync(new() { Revision = at }).ResponseAsync;
    }

    // Kubernetes and Cilium turn features off by this version.
    [Fact]
    public async Task Status_NamesTheVersionOfEtcd_AndALeaderThatIsAMember()
    {
        var status = await new Maintenance.MaintenanceClient(_etcd.Channel).StatusAsync(new());
        var member = Assert.Single((await new Cluster.ClusterClient(_etcd.Channel).MemberListAsync(new())).Members);

        Assert.Equal(("3.5.24", member.ID, member.ID), (status.Version, status.Leader, status.Header.MemberId));
        Assert.Equal(store.Endpoint, new Uri(Assert.Single(member.ClientURLs)));
    }

    private RequestOp Put(string name) => new() { RequestPut = new() { Key = _etcd.Key(name), Value = ByteString.Empty } };

    private async Task<Connection> ConnectAsync(string keyspace) => new(new Uri((await store.ServeAsync(EtcdFixture.OptionsFor(keyspace))).Urls.First()));
}
