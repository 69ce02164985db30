using OrleansStore.Http.Tests.Support;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Tests;

/// <summary>Keyspaces, and what stands below them.</summary>
[Trait("Category", "Integration")]
public sealed class KeyspaceTests : IAsyncLifetime
{
    private readonly MemoryStore _store = new();
    private TestHost _host = null!;

    public async Task InitializeAsync()
    {
        _host = await TestHost.StartAsync(_store);
        Assert.Equal(201, (await PutAsync("orders", """{"buckets":1}""")).Status);
    }

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Put_AcceptsTheResponseOfAGet_AndKeepsHowLeadersAreChosen()
    {
        var shown = (await _host.SendAsync("GET", "/v1/keyspaces/orders")).Text;

        Assert.Equal(200, (await PutAsync("orders", shown)).Status);
        Assert.Equal(200, (await PutAsync("orders", """{"id":1,"primary":"dc2"}""")).Status);
        Assert.Equal(200, (await PutAsync("orders", """{"id":1,"primary":"dc2","followsCallers":true}""")).Status);
        Assert.Equal(400, (await PutAsync("orders", """{"followsCallers":false}""")).Status);
        Assert.Equal(400, (await PutAsync("carts", shown)).Status);
        Assert.Equal(",dc2,follow-callers", string.Join(',', _store.Wishes.Skip(1).Select(static wish => wish.Primary)));
    }

    [Fact]
    public async Task Put_CreatesOnce_AndTellsTheTag()
    {
        var made = await PutAsync("carts", """{"buckets":4,"primary":"dc2"}""");
        Assert.Equal(
            (201, """{"name":"carts","id":2,"buckets":4,"primary":"dc2","state":"active"}""" + "\n", "\"7\""), (made.Status, made.Text, made.Header("ETag")));
        Assert.Equal(200, (await PutAsync("carts", null)).Status);
        Assert.Equal(409, (await PutAsync("carts", """{"buckets":8}""")).Status);
        Assert.Equal(200, (await PutAsync("carts", "{}", ("If-Match", "\"7\""))).Status);
        Assert.Equal(200, (await PutAsync("carts", "{}", ("If-Match", "*"))).Status);
        Assert.Equal(200, (await PutAsync("carts", "{}", ("If-None-Match", "*"))).Status);
        Assert.Equal([null, null, null, new Epoch(7), null, Epoch.None], _store.Wishes.Skip(1).Select(static wish => wish.Expected));
        Assert.Equal([false, false, false, false, true, false], _store.Wishes.Skip(1).Select(static wish => wish.MustExist));
    }

    [Theory]
    [InlineData("""{"buckets":"4"}""")]
    [InlineData("""{"buckets":99999999999}""")]
    [InlineData("""{"bucket":4}""")]
    [InlineData("""{"primary":1}""")]
    [InlineData("[]")]
    public async Task Put_IsRefused_WhenTheBodyIsNoPolicy(string body) => Assert.Equal(400, (await PutAsync("carts", body)).Status);

    [Fact]
    public async Task Records_AreThoseOfTheKeyspace()
    {
        foreach (var (path, value) in ((string, string)[])[("/v1/kv/a%2Fb", "default"), ("/v1/keyspaces/orders/kv/a%2Fb", "orders")])
        {
            Assert.Equal(201, (await _host.SendAsync("PUT", path, value)).Status);
        }

        Assert.Equal("default", (await _host.GetAsync("/v1/kv/a/b")).Text);
        Assert.Equal("default", (await _host.GetAsync("/v1/keyspaces/default/kv/a/b")).Text);
        Assert.Equal("orders", (await _host.GetAsync("/v1/keyspaces/orders/kv/a/b?consistency=eventual")).Text);
        Assert.Equal("orders", (await _host.GetAsync("/v1/keyspaces/orders/kv?key64=YS9i")).Text);
        Assert.Contains("a/b", (await _host.GetAsync("/v1/keyspaces/orders/kv?prefix=a")).Text, StringComparison.Ordinal);

        // A key may look like the path of a keyspace.
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/v1/keyspaces/orders/kv/a/b")).Status);
    }

    [Theory]
    [InlineData("GET", "/v1/keyspaces/none/kv/a", 404, "keyspace-not-found")]
    [InlineData("GET", "/v1/keyspaces/none", 404, "keyspace-not-found")]
    [InlineData("DELETE", "/v1/keyspaces/none", 404, "keyspace-not-found")]
    [InlineData("GET", "/v1/keyspaces//kv/a", 404, "keyspace-not-found")]
    [InlineData("GET", "/v1/keyspaces/orders/kv/none", 404, "not-found")]
    [InlineData("GET", "/v1/keyspaces/orders/version", 404, "not-found")]
    [InlineData("GET", "/v1/keyspaces/orders/", 404, "not-found")]
    [InlineData("GET", "/v1/keyspaces?x=1", 400, "bad-request")]
    [InlineData("POST", "/v1/keyspaces/orders", 405, "method-not-allowed")]
    [InlineData("POST", "/v1/keyspaces/orders/kv/a", 405, "method-not-allowed")]
    public async Task Paths_ThatLeadNowhere_SaySo(string verb, string path, int status, string code)
    {
        var reply = await _host.SendAsync(verb, path);
        Assert.Equal(status, reply.Status);
        Assert.Contains($"\"code\":\"{code}\"", reply.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_TakesItAway()
    {
        Assert.Equal(204, (await _host.SendAsync("DELETE", "/v1/keyspaces/orders")).Status);
        Assert.Equal("""{"keyspaces":[{"name":"default","id":0,"buckets":4,"primary":"ring","state":"active"}]}""" + "\n",
            (await _host.GetAsync("/v1/keyspaces")).Text);
    }

    private Task<TestReply> PutAsync(string name, string? body, params (string, string)[] headers) =>
        _host.SendAsync("PUT", $"/v1/keyspaces/{name}", body, headers);
}
