using Consul;
using OrleansStore.Consul.Tests.Support;
using static OrleansStore.Consul.Tests.Support.ConsulFixture;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class KeyValueTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    private IKVEndpoint KV => store.Client.KV;

    [Fact]
    public async Task Put_OfADocumentThatItsCollectionRefuses_IsABadRequest()
    {
        const string schema = """{"format":2,"indexes":[{"name":"email","members":[{"path":["Email"],"kind":"text"}],"unique":true}]}""";
        Assert.Equal(200, (await store.SendAsync("PUT", "kv/users/@schema", schema)).Status);
        await Until.TrueAsync("the index is built", async () =>
            (await store.Http.GetStringAsync($"{store.Addresses[0]}v1/keyspaces/consul/collections/users"))
                .Contains("\"settled\":true", StringComparison.Ordinal));
        Assert.Equal(200, (await store.SendAsync("PUT", "kv/users/@doc/1", """{"Email":"a"}""")).Status);

        var (duplicate, invalid) = (await store.SendAsync("PUT", "kv/users/@doc/2", """{"Email":"a"}"""), await store.SendAsync("PUT", "kv/users/@doc/2", "{"));

        Assert.Equal((400, 400), (duplicate.Status, invalid.Status));
        Assert.Contains("unique index 'email'", duplicate.Body);
        Assert.Null((await KV.Get("users/@doc/2")).Response);
    }

    [Fact]
    public async Task Put_KeepsAllFlagBits_AndChangesNothingWhenRepeated()
    {
        var pair = new KVPair("flags/a") { Value = Utf8("one"), Flags = ulong.MaxValue };
        await KV.Put(pair);
        var first = await KV.Get(pair.Key);
        await KV.Put(pair);

        Assert.Equal((ulong.MaxValue, first.LastIndex, true), (first.Response.Flags, first.Response.ModifyIndex, first.KnownLeader));
        Assert.Equal(first.LastIndex, (await KV.Get(pair.Key)).LastIndex);
        Assert.False((await KV.CAS(new(pair.Key) { ModifyIndex = 0 })).Response);
        Assert.False((await KV.CAS(new(pair.Key) { ModifyIndex = ulong.MaxValue })).Response);
        Assert.True((await KV.CAS(new(pair.Key) { ModifyIndex = first.LastIndex })).Response);
        Assert.Null((await KV.Get(pair.Key)).Response.Value);
    }

    // Consul issue 22822: a release began to refuse characters in keys that were in use.
    [Theory]
    [InlineData("odd//a%2F%2E%2E%2Fb", "odd//a/../b")]
    [InlineData("odd/%20a+b%3F%23%25%0A", "odd/ a+b?#%\n")]
    [InlineData("odd/%7Bx%7D%C3%A7%3Cscript%3E", "odd/{x}ç<script>")]
    public async Task Key_MayHaveAnyCharacter(string encoded, string key)
    {
        Assert.Equal((200, "true"), await store.SendAsync("PUT", $"kv/{encoded}", key));

        Assert.Equal(Utf8(key), Assert.Single((await KV.List("odd/")).Response, pair => pair.Key == key).Value);
    }

    [Fact]
    public async Task Keys_AreCutAtTheSeparator_AndATreeIsDeletedAlone()
    {
        await Task.WhenAll(((string[])["tree/a", "tree/b/1", "tree/b/2", "tree/bc"]).Select(key => KV.Put(new(key))));

        Assert.Equal(["tree/a", "tree/b/", "tree/bc"], (await KV.Keys("tree/", "/")).Response);
        await KV.DeleteTree("tree/b/");
        Assert.Equal(["tree/a", "tree/bc"], (await KV.Keys("tree/")).Response);
    }

    [Fact]
    public async Task Transaction_RunsInOrder_OrNamesEveryFailure()
    {
        var applied = await KV.Txn([new("txn/a", KVTxnVerb.Set) { Value = Utf8("1") }, new("txn/a", KVTxnVerb.Get)]);
        var rejected = await KV.Txn([new("txn/a", KVTxnVerb.Delete), new("txn/a", KVTxnVerb.Get), new("txn/b", KVTxnVerb.CAS) { Index = 5 }]);

        Assert.Equal([null, Utf8("1")], applied.Response.Results.Select(static pair => pair.Value));
        Assert.Equal([1, 2], rejected.Response.Errors.Select(static error => error.OpIndex));
        Assert.Equal(Utf8("1"), (await KV.Get("txn/a")).Response.Value);
    }

    [Fact]
    public async Task LockRecipe_ExcludesOthers_UntilItIsReleased()
    {
        // The client destroys a session of its own while it releases the lock, which can start the lock-delay.
        var (one, other) = ((await store.Client.Session.Create()).Response, (await store.Client.Session.Create()).Response);
        var first = await store.Client.AcquireLock(new LockOptions("recipe/lock") { Session = one });
        var second = store.Client.AcquireLock(new LockOptions("recipe/lock") { Session = other });

        // The holder watches its key, and the other client waits for it.
        await store.WaitForBlockedAsync(2);
        Assert.False(second.IsCompleted);
        await first.Release();
        var next = await second;
        Assert.Equal(2ul, (await KV.Get("recipe/lock")).Response.LockIndex);
        await next.Release();
        await KV.Delete("recipe/lock");
    }

    [Fact]
    public async Task EndOfSession_ReleasesItsKeys_AndStartsTheLockDelay()
    {
        var ended = (await store.Client.Session.Create(new SessionEntry { LockDelay = TimeSpan.FromSeconds(60) })).Response;
        var other = (await store.Client.Session.Create()).Response;
        Assert.True((await KV.Acquire(new("delay/a") { Session = ended, Value = Utf8("stays") })).Response);
        await store.Client.Session.Destroy(ended);

        Assert.Equal((200, "stays"), await store.SendAsync("GET", "kv/delay/a?raw"));
        Assert.Null((await KV.Get("delay/a")).Response.Session);
        Assert.False((await KV.Acquire(new("delay/a") { Session = other })).Response);
        await Assert.ThrowsAsync<SessionExpiredException>(() => store.Client.Session.Renew(ended));
    }

    // Patroni creates a new session only on this text.
    [Fact]
    public async Task Acquire_ReportsAnEndedSession_AlsoIfAnotherHoldsTheKey()
    {
        await KV.Acquire(new("held/a") { Session = (await store.Client.Session.Create()).Response });
        var ended = Guid.NewGuid();

        Assert.Equal((500, $"invalid session \"{ended}\""), await store.SendAsync("PUT", $"kv/held/a?acquire={ended}"));
    }

    [Theory]
    [InlineData("GET", "health/service/a?filter=Port==80&index=999999", null, 400, "use one of Node, Service, Checks")]
    [InlineData("DELETE", "kv/?recurse&filter=Key==a", null, 400, "filter")]
    [InlineData("PUT", "agent/check/register", """{"Name":"refused","GRPC":"/a","Interval":"1s"}""", 400, "host:port")]
    [InlineData("PUT", "agent/check/register", """{"Name":"refused","AliasService":"a","TTL":"1s"}""", 400, "Invalid check")]
    [InlineData("PUT", "kv/refused?ns=team", "v", 400, "namespaces")]
    [InlineData("PUT", "kv/refused?dc=elsewhere", "v", 500, "No path to datacenter")]
    [InlineData("PUT", "kv/refused?cas=", "v", 400, "Invalid cas")]
    [InlineData("PUT", "kv/refused?acquire=", "v", 500, "missing session")]
    [InlineData("PUT", "kv/refused?flags=-1", "v", 400, "Invalid flags")]
    [InlineData("DELETE", "kv/", null, 400, "Missing key name")]
    [InlineData("DELETE", "kv/?recurse&cas=1", null, 400, "Conflicting flags")]
    [InlineData("POST", "kv/refused", "v", 405, "POST")]
    [InlineData("PUT", "keyspaces/default/kv/refused", "v", 404, "Consul API")]
    [InlineData("GET", "health/connect/a", null, 501, "does not support")]
    [InlineData("PUT", "txn", """[{"KV":{"Verb":"set","Key":"refused"}},{"Node":{"Verb":"set"}}]""", 400, "Node")]
    [InlineData("PUT", "txn", """[{"KV":{"Verb":"set","Key":"refused","Value":"%"}}]""", 400, "base64")]
    [InlineData("PUT", "txn", """[{"KV":{"Verb":"set","Key":"\ud800"}}]""", 400, "Unicode")]
    [InlineData("PUT", "txn", """[{"KV":{"Verb":"set","Key":"refused","Namespace":"team"}}]""", 400, "namespaces")]
    [InlineData("PUT", "txn", "", 400, "decode failed")]
    [InlineData("PUT", "session/create", """{"TTL":"9s"}""", 500, "Invalid Session TTL")]
    [InlineData("PUT", "session/create", """{"Node":"unknown"}""", 500, "Missing node registration")]
    [InlineData("PUT", "session/create", """{"Checks":["unknown"]}""", 500, "Missing check")]
    [InlineData("PUT", "agent/service/register", """{"Name":"refused","Check":{"Args":["true"],"Interval":"1s"}}""", 400, "Args")]
    [InlineData("PUT", "agent/service/register", """{"Name":"refused","Check":{"TCP":"127.0.0.2:1","Interval":"1s"}}""", 400, "127.0.0.2")]
    [InlineData("PUT", "agent/service/register", """{"Name":"refused","connect":{"sidecar_service":{}}}""", 400, "Connect")]
    [InlineData("PUT", "agent/service/register", """{"Name":"refused","Port":65536}""", 400, "Port")]
    public async Task BadRequest_IsRefused_AndChangesNothing(string method, string path, string? body, int status, string text)
    {
        var (keys, sessions) = ((await KV.Keys("")).Response, (await store.Client.Session.List()).Response.Select(static each => each.ID));

        var answer = await store.SendAsync(method, path, body);

        Assert.Contains(text, answer.Body, StringComparison.Ordinal);
        Assert.Equal(status, answer.Status);
        Assert.Equal(keys, (await KV.Keys("")).Response);
        Assert.Empty((await store.Client.Session.List()).Response.Select(static each => each.ID).Except(sessions));
        Assert.Empty((await store.Client.Catalog.Service("refused")).Response);
    }
}
