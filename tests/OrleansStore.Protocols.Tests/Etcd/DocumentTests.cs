using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Etcdserverpb;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class DocumentTests(EtcdFixture store) : IClassFixture<EtcdFixture>
{
    [Fact]
    public async Task Writes_MaintainTheIndexes_OrAreRefusedWithTheReason()
    {
        using var etcd = new Connection(store.Endpoint, "users/@doc/");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(store.HttpEndpoint, "/v1/keyspaces/etcd/") };
        await etcd.PutAsync("1", """{"Email":"a"}""", await etcd.GrantAsync());
        using var index = new StringContent("""{"members":[{"path":["Email"],"kind":"text"}],"unique":true}""");
        (await http.PutAsync("collections/users/indexes/email", index)).EnsureSuccessStatusCode();
        await Until.TrueAsync("the index is built", async () => (bool)(await http.GetFromJsonAsync<JsonNode>("collections/users"))!["settled"]!);

        await RefusedAsync(StatusCode.AlreadyExists, "'users/", etcd.PutAsync("2", """{"Email":"a"}"""));
        await RefusedAsync(StatusCode.InvalidArgument, "'users/", CommitAsync(("2", """{"Email":"b"}"""), ("3", "text")));
        Assert.Equal(["1"], await QueryAsync());

        await CommitAsync(("2", """{"Email":"a"}"""), ("1", """{"Email":"b"}"""));
        Assert.Equal(["2", "1"], await QueryAsync());

        await etcd.Keys.DeleteRangeAsync(new() { Key = etcd.Start, RangeEnd = etcd.End });
        var lease = await etcd.GrantAsync();
        await etcd.PutAsync("3", """{"Email":"a"}""", lease);
        Assert.Equal(["3"], await QueryAsync());

        await etcd.Leases.LeaseRevokeAsync(new() { ID = lease });
        Assert.Empty(await QueryAsync());

        Task CommitAsync(params (string Id, string Json)[] puts) => etcd.Keys.TxnAsync(new TxnRequest
        {
            Success = { puts.Select(put => new RequestOp { RequestPut = new() { Key = etcd.Key(put.Id), Value = Bytes(put.Json) } }) },
        }).ResponseAsync;

        async Task<IEnumerable<string>> QueryAsync()
        {
            using var response = await http.PostAsJsonAsync("collections/users/query", new { index = "email" });
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["items"]!.AsArray().Select(item => (string)item!["id"]!);
        }
    }
}
