using System.Text.Json.Nodes;
using Etcdserverpb;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Http;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Fronts;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class BudgetTests(EtcdFixture store) : IClassFixture<EtcdFixture>
{
    private const int Capacity = 12 * 1024 * 1024;

    private static readonly string Value = new('v', 1_000_000);

    private readonly SharedLimits _shared = new(new HttpFacadeOptions { MaxBufferedAnswerBytes = Capacity }, TimeProvider.System);

    private AnswerBudget Budget => _shared.Answers;

    [Fact]
    public async Task RangesTransactionsAndEvents_WaitForTheBudget_WhileWritesGoOn()
    {
        using var etcd = await ConnectAsync(keys: 2);
        using var watch = etcd.Watch();
        await watch.CreateAsync(new() { Key = etcd.Key("0"), PrevKv = true });
        Assert.Equal(Capacity, Budget.Take(Capacity, Capacity));

        var range = etcd.ListAsync();
        var json = etcd.PostAsync("/v3/kv/range", $$"""{"key": "{{etcd.Start.ToBase64()}}", "range_end": "{{etcd.End.ToBase64()}}"}""");
        var txn = etcd.Keys.TxnAsync(new() { Success = { Read(etcd) } }).ResponseAsync;
        await etcd.PutAsync("0", Value);
        await Until.TrueAsync("all four wait", () => Budget.Waiting == 4);
        await RefusedAsync(StatusCode.Unavailable, "etcdserver: too many requests", etcd.GetAsync("0"));
        Budget.Return(Capacity);

        Assert.Equal([Value, Value], (await range).Kvs.Select(static each => each.Value.ToStringUtf8()));
        Assert.Equal(Bytes(Value).ToBase64(), (string?)(await json).Body["kvs"]![1]!["value"]);
        Assert.Equal((await range).Kvs, (await txn).Responses[0].ResponseRange.Kvs);
        Assert.Equal(Value, Assert.Single((await watch.NextAsync()).Events).PrevKv.Value.ToStringUtf8());
        await Until.TrueAsync("all memory is released", () => Budget.Used == 0 && _shared.Bodies.Used == 0);
    }

    [Fact]
    public async Task Transaction_ReturnsMoreThanOneCommandCan_AndEachStepSeesTheEarlierOnes()
    {
        using var etcd = await ConnectAsync(keys: 4);
        var before = (await etcd.ListAsync()).Kvs;
        var delete = new RequestOp { RequestDeleteRange = new() { Key = etcd.Key("0"), PrevKv = true } };
        var put = new RequestOp { RequestPut = new() { Key = etcd.Key("2"), Value = Bytes("new"), PrevKv = true } };
        var nested = new RequestOp { RequestTxn = new() { Success = { delete } } };

        var steps = (await etcd.Keys.TxnAsync(new() { Success = { Read(etcd), nested, put, Read(etcd, limit: 2) } })).Responses;

        Assert.Equal(before, steps[0].ResponseRange.Kvs);
        Assert.Equal(before[0], Assert.Single(steps[1].ResponseTxn.Responses[0].ResponseDeleteRange.PrevKvs));
        Assert.Equal(before[2], steps[2].ResponsePut.PrevKv);
        Assert.Equal((await etcd.ListAsync(limit: 2)).Kvs, steps[3].ResponseRange.Kvs);
        Assert.Equal((false, true, 3), (steps[0].ResponseRange.More, steps[3].ResponseRange.More, steps[3].ResponseRange.Count));
    }

    [Fact]
    public async Task Deletion_ReturnsAsMuchAsARange_AndChangesNothingBeyondThat()
    {
        using var etcd = await ConnectAsync(keys: 15);
        var delete = new DeleteRangeRequest { Key = etcd.Start, RangeEnd = etcd.End, PrevKv = true };

        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: the response is too large", etcd.ListAsync());
        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: the response is too large", etcd.Keys.DeleteRangeAsync(delete).ResponseAsync);
        delete.Key = etcd.Key("2");
        var deleted = await etcd.Keys.DeleteRangeAsync(delete);

        Assert.Equal((8, 8), (deleted.Deleted, deleted.PrevKvs.Count(static each => each.Value.Length == Value.Length)));
    }

    [Fact]
    public async Task LargeEvent_IsOneLine_InJson()
    {
        using var etcd = await ConnectAsync(keys: 0);
        var create = $$$"""{"create_request": {"key": "{{{etcd.Key("a").ToBase64()}}}", "start_revision": {{{await etcd.PutAsync("a", Value)}}}}}""";
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/watch") { Content = new StringContent(create) };
        using var response = await etcd.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());

        await lines.ReadLineAsync();

        Assert.Equal(Bytes(Value).ToBase64(), (string?)JsonNode.Parse((await lines.ReadLineAsync())!)!["result"]!["events"]![0]!["kv"]!["value"]);
    }

    [Fact]
    public async Task CompressedRequest_IsServed_UpToTheLimitOfAMessage()
    {
        using var etcd = store.Connect();
        var gzip = new Metadata { { "grpc-internal-encoding-request", "gzip" } };

        await etcd.Keys.PutAsync(new() { Key = etcd.Key("a"), Value = Bytes(Value) }, gzip);

        Assert.Equal(Value, (await etcd.GetAsync("a")).Kvs[0].Value.ToStringUtf8());
        var large = etcd.Keys.PutAsync(new() { Key = etcd.Key("a"), Value = Bytes(Value + Value + Value) }, gzip);
        await RefusedAsync(StatusCode.ResourceExhausted, "Received message exceeds", large.ResponseAsync);
    }

    [Fact]
    public async Task LargeTransaction_WaitsOnlyForTheMemoryThatItNeeds()
    {
        const int Held = Capacity / 3;
        using var etcd = await ConnectAsync(keys: 4);
        var records = (await etcd.ListAsync()).Kvs;
        await Budget.TakeAsync(Held, default);

        Assert.Equal(records, (await etcd.Keys.TxnAsync(new() { Success = { Read(etcd) } })).Responses[0].ResponseRange.Kvs);
        var larger = etcd.Keys.TxnAsync(new() { Success = { Read(etcd), Read(etcd) } }).ResponseAsync;
        await Until.TrueAsync("the larger one waits, and holds nothing", () => Budget.Waiting == 1 && Budget.Used == Held);
        Budget.Return(Held);

        Assert.Equal([records, records], (await larger).Responses.Select(static each => each.ResponseRange.Kvs));
    }

    [Fact]
    public void TransactionOfManyEmptySteps_IsRefusedBeforeItIsBuilt()
    {
        var json = Bytes($$"""{"success": [{{string.Join(',', Enumerable.Repeat("{}", 1 << 16))}}]}""");
        byte[] frame = [0, 0, 2, 0, 0, .. Enumerable.Repeat<byte[]>([0x12, 0], 1 << 16).SelectMany(static step => step)];
        Action[] parsers =
        [
            () => Gateway.JsonExchange.Parse<Protocol.TxnRequest>(new(json.Memory)),
            () => Gateway.GrpcFrames.Parse<Protocol.TxnRequest>(null!, frame, frame.Length),
        ];

        Assert.All(parsers, parse => Assert.Equal("etcdserver: too many operations in txn request", Assert.Throws<RpcException>(parse).Status.Detail));
    }

    private static RequestOp Read(Connection etcd, long limit = 0) => new() { RequestRange = new() { Key = etcd.Start, RangeEnd = etcd.End, Limit = limit } };

    private async Task<Connection> ConnectAsync(int keys)
    {
        var front = await store.ServeAsync(EtcdFixture.OptionsFor("etcd") with { Limits = new() { Shared = _shared } });
        var etcd = new Connection(new Uri(front.Urls.First()), $"{store.NewName()}/");
        for (var i = 0; i < keys; i++)
        {
            await etcd.PutAsync($"{i}", Value);
        }

        return etcd;
    }
}
