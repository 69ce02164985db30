using System.Text;
using OrleansStore.Indexes;

namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Uses documents by their ids, through their routes and as steps of transactions.</summary>
public sealed class DocumentStepTests(LayerStore fixture) : IClassFixture<LayerStore>, IDisposable
{
    private readonly RestCaller _rest = new(fixture.Server.Address);
    private readonly string _name = $"{Guid.NewGuid():N}";

    public void Dispose() => _rest.Dispose();

    [Theory, Trait("Category", "Quick")]
    [InlineData("1"), InlineData("a b|c"), InlineData("100%25"), InlineData("a/b?é"), InlineData("{x}y"), InlineData("query")]
    public async Task Routes_WriteReadPatchAndDelete_WithEntityTags(string id)
    {
        var created = await SendAsync("PUT", id, """ { "n": 1.50, "o": {"a":1} } """, ("If-None-Match", "*"));
        var tag = created.Headers.ETag!.Tag;
        Assert.Equal((201, id), (created.Status, created.Json.GetProperty("id").GetString()));
        Assert.Equal(""" { "n": 1.50, "o": {"a":1} } """, (await SendAsync("GET", id)).Text);
        Assert.Equal(304, (await SendAsync("GET", id, null, ("If-None-Match", tag))).Status);
        Assert.Equal(200, (await _rest.SendAsync("GET", $"/v1/collections/{_name}")).Status);

        var patched = await SendAsync("PATCH", id, """{"o":{"a":null,"b":[null]}}""", ("If-Match", tag));
        foreach (var method in new[] { "PUT", "PATCH", "DELETE" })
        {
            var stale = await SendAsync(method, id, method == "DELETE" ? null : "{}", ("If-Match", tag));
            Assert.Equal(("412 precondition-failed", patched.Headers.ETag), (stale.Problem, stale.Headers.ETag));
        }

        Assert.Equal("""{"n":1.50,"o":{"b":[null]}}""", (await SendAsync("GET", id)).Text);
        Assert.Equal(204, (await SendAsync("DELETE", id)).Status);
        foreach (var method in new[] { "GET", "PATCH", "DELETE" })
        {
            Assert.Equal("404 not-found", (await SendAsync(method, id, method == "PATCH" ? "{}" : null)).Problem);
        }
    }

    [Fact, Trait("Category", "Quick")]
    public async Task DocumentUnderItsLiteralKey_StaysThere_AndADeletionRemovesBothKeys()
    {
        await fixture.Client.WriteAsync($"{_name}/@doc/a b", """{"n":1}""");

        Assert.Equal(200, (await SendAsync("PUT", "a b", """{"n":2}""", ("If-Match", "*"))).Status);
        Assert.Equal(200, (await SendAsync("PATCH", "a b", """{"m":3}""")).Status);

        Assert.Equal("""{"n":2,"m":3}""", (await SendAsync("GET", "a b")).Text);
        Assert.Equal(["a b"], await ListKeysAsync());
        var twin = Operation.Put($"{_name}/@doc/a%20b", """{"n":4}""");
        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await fixture.Client.CommitAsync(Transaction.Of(twin)));
        Assert.Equal(ErrorCode.InvalidDocument, refusal.Code);
        await fixture.Client.PutManyAsync([twin, Operation.Put($"{_name}/other", "")]);
        Assert.Equal("""{"n":4}""", (await SendAsync("GET", "a b")).Text);
        Assert.Equal(204, (await SendAsync("DELETE", "a b")).Status);
        Assert.Empty(await ListKeysAsync());
    }

    [Fact, Trait("Category", "Quick")]
    public async Task BadInput_IsRefused_AndWritesNothing()
    {
        Assert.Equal("400 bad-request", (await SendAsync("PATCH", "1", "[]")).Problem);
        Assert.EndsWith("invalid-document", (await SendAsync("PUT", "1", "7")).Problem);
        Assert.Equal("400 bad-request", (await SendAsync("PUT", new string('x', 257), "{}")).Problem);
        Assert.Equal("400 bad-request", (await SendAsync("PUT", new string(' ', 100), "{}")).Problem);
        Assert.Equal("404 not-found", (await TransactAsync("{'then':[{'put':{'key':'C/x','text':''}},{'patchDocument':{ID,'patch':{}}}]}")).Problem);
        foreach (var body in new[]
        {
            "{'then':[{'patchDocument':{ID,'patch':null}}]}",
            "{'then':[{'getDocument':{'id':'1'}}]}",
            "{'then':[{'putDocument':{ID,'document':{}}},{'deleteDocument':{ID}}]}",
            "{'if':[{ID,'exists':true}],'else':[{'deleteDocument':{ID,'exists':true}}]}",
            "{'if':[{ID,'key':'a','exists':true}]}",
        })
        {
            Assert.Equal((body, "400 bad-request"), (body, (await TransactAsync(body)).Problem));
        }

        Assert.Empty(await fixture.Client.ScanAsync(_name).ToListAsync());
    }

    [Fact, Trait("Category", "Quick")]
    public async Task Patch_KeepsExpiryAndFlags_AndNoConcurrentOneIsLost()
    {
        await TransactAsync("{'then':[{'putDocument':{ID,'document':{},'expires':'2100-01-01T00:00:00Z','flags':7,'ttl':null}}]}");

        var answers = await Task.WhenAll(
            Enumerable.Range(0, 20).Select(i => SendAsync("PATCH", "1", $$"""{"m{{i}}":1}""", ("Idempotency-Key", $"{_name}{i}"))));

        Assert.All(answers, answer => Assert.Equal(200, answer.Status));
        var read = (await TransactAsync("{'then':[{'getDocument':{ID}}]}")).Json.GetProperty("results")[0];
        Assert.Equal(
            ("1", 20, 2100, 7),
            (read.GetProperty("id").GetString(), read.GetProperty("document").GetPropertyCount(), read.GetProperty("expires").GetDateTime().Year,
                read.GetProperty("flags").GetInt32()));
    }

    [Theory, Trait("Category", "Quick")]
    [InlineData("{ID,'exists':false}"), InlineData("{ID,'version':5,'op':'>'}"), InlineData("{ID,'text':'x'}"), InlineData("{'prefix':'{C}','count':3}")]
    public async Task SecondBranch_CanPatch(string condition)
    {
        await SendAsync("PUT", "1", """{"n":1}""");

        var answer = await TransactAsync($"{{'if':[{condition}]," + "'then':[{'deleteDocument':{ID}}],'else':[{'patchDocument':{ID,'patch':{'n':2}}}]}");

        Assert.Equal(("[{'outcome':'replaced'}]", false), (answer.Results, answer.Json.GetProperty("succeeded").GetBoolean()));
        Assert.Equal("""{"n":2}""", (await SendAsync("GET", "1")).Text);
    }

    [Fact, Trait("Category", "Quick")]
    public async Task ConditionOfAStep_IsNumberedAfterTheOthers()
    {
        Assert.Equal("[{'id':'1','revision':0,'document':null}]", (await TransactAsync("{'then':[{'getDocument':{ID}}]}")).Results);

        var answer = await TransactAsync("{'then':[{'get':{'key':'a'}},{'putDocument':{ID,'document':{},'exists':true}}],'if':[{'key':'C','exists':false}]}");

        Assert.Equal(2, answer.Json.GetProperty("failedGuard").GetProperty("index").GetInt32());
    }

    [Fact, Trait("Category", "Quick")]
    public async Task Steps_SpanKeyspacesAndFiles_AndARepetitionGetsTheFirstResults()
    {
        await _rest.SendAsync("PUT", $"/v1/keyspaces/k{_name}", "{}");
        await _rest.SendAsync("PUT", $"/v1/files/{_name}/a", "text");
        await SendAsync("PUT", "1", """{"n":1}""");
        var body = "{'then':[{'moveFile':{'from':'C/a','to':'C/b'}},{'patchDocument':{ID,'patch':{'n':2}}},"
            + "{'putDocument':{ID,'keyspace':'kC','document':{}}}]}";

        var first = await TransactAsync(body, ("Idempotency-Key", _name));
        await SendAsync("DELETE", "1");

        Assert.Equal("[{'outcome':'created'},{'outcome':'replaced'},{'outcome':'created'}]", first.Results);
        Assert.Equal(first.Results, (await TransactAsync(body, ("Idempotency-Key", _name))).Results);
        Assert.Equal("{}", (await _rest.SendAsync("GET", $"/v1/keyspaces/k{_name}/collections/{_name}/documents/1")).Text);
    }

    [Fact, Trait("Category", "Quick")]
    public Task OverHttp_TheClientCarriesTheSteps() => UseStepsAsync(fixture.NewView());

    [Fact, Trait("Category", "Slow")]
    public async Task OverGrains_TheClientCarriesTheSteps()
    {
        await using var clusters = await ThreeClusters.StartAsync();

        await UseStepsAsync(clusters.Client(0).Namespace("client"));
        await UseStepsAsync(clusters.InSilo(1).Namespace("silo"));
    }

    private static async Task UseStepsAsync(IStore store)
    {
        var (key, deep) = (DocumentIds.KeyOf("c"u8, "a b"), string.Concat(Enumerable.Repeat("{\"a\":", 64)) + "1" + new string('}', 64));
        await store.WriteAsync("c/@doc/a b", "{}");

        Assert.IsType<WriteOutcome.PreconditionFailed>(await store.CommitAsync(Transaction.Of(Operation.Delete(key).ById(), Guard.NotExists(key).ById())));
        await store.CommitAsync(Transaction.Of(Operation.Put(key, Encoding.UTF8.GetBytes(deep)).ById(), Guard.Exists(key).ById()));
        await store.CommitAsync(Transaction.Of(Operation.Patch(key, """{"b":2}"""u8.ToArray())));
        var read = Assert.IsType<WriteOutcome.Applied>(await store.CommitAsync(new Transaction([], [Operation.Get(key).ById(), Operation.Delete(key).ById()])));

        var item = Assert.Single(read.Results[0].Items);
        Assert.Equal(("c/@doc/a b", deep[..^1] + ",\"b\":2}", OperationOutcome.Deleted), (item.Key.GetText(), item.GetText(), read.Operations[1]));
        var missing = await Assert.ThrowsAsync<StoreException>(async () => await store.CommitAsync(Transaction.Of(Operation.Patch(key, "{}"u8.ToArray()))));
        Assert.Equal(ErrorCode.NotFound, missing.Code);
    }

    private async Task<List<string>> ListKeysAsync() =>
        await fixture.Client.ScanAsync($"{_name}/@doc/").Select(item => item.Key.GetText()[(_name.Length + 6)..]).ToListAsync();

    private Task<RestCaller.Answer> TransactAsync(string body, params (string, string)[] headers) =>
        _rest.TransactAsync(body.Replace("ID", "'collection':'C','id':'1'", StringComparison.Ordinal).Replace("C", _name, StringComparison.Ordinal), headers);

    private Task<RestCaller.Answer> SendAsync(string method, string id, string? body = null, params (string, string)[] headers) =>
        _rest.SendAsync(method, $"/v1/collections/{_name}/documents/{Uri.EscapeDataString(id)}", body, headers);
}
