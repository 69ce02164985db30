using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

/// <summary>The batch routes on a real store of two buckets.</summary>
[Trait("Category", "Integration")]
public sealed class BatchRouteTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task Puts_TakeOneRevisionInEachBucket_AndARepeatChangesNothing()
    {
        var body = Puts([.. Enumerable.Range(0, 100).Select(i => $"batch1/{i}")]);

        var first = await store.Host.SendAsync("POST", "/v1/batch/put", body, store.Root, ("Idempotency-Key", "batch1"));
        var again = await store.Host.SendAsync("POST", "/v1/batch/put", body, store.Root, ("Idempotency-Key", "batch1"));

        Assert.Equal(Enumerable.Repeat("created", 100), Members(again, "outcome"));
        Assert.Equal(Members(first, "revision"), Members(again, "revision"));
        var groups = Members(first, "revision").Select((revision, i) => (revision, KeyPlacement.BucketOf(StoreKey.FromText($"batch1/{i}").Bytes.Span, 2)));
        Assert.Equal(2, groups.Distinct().Count());
        var outcome = await store.AdministerAsync("POST", "/v1/outcomes", """{"key":"batch1/7","requestId":"k:batch1"}""");
        Assert.Equal(("applied", Members(first, "revision")[7]), (outcome.Member("outcome"), outcome.Member("revision")));
    }

    [Fact]
    public async Task FailedCondition_SkipsTheOtherPutsOfItsBucket()
    {
        await store.AdministerAsync("PUT", "/v1/kv/%7Bbatch2%7Db", "old");

        var reply = await store.AdministerAsync("POST", "/v1/batch/put", Puts(["{batch2}a", "{batch2}b"], ""","ifAbsent":true"""));

        Assert.Equal(["precondition-failed", "precondition-failed"], Members(reply, "code"));
        Assert.Equal(["true", ""], Members(reply, "skipped"));
        Assert.Equal(["not-found", ""], Members(await store.AdministerAsync("POST", "/v1/batch/get", """{"keys":["{batch2}a","{batch2}b"]}"""), "code"));
    }

    [Fact]
    public async Task EachKey_NeedsItsOwnRight()
    {
        var user = await store.CreateUserAsync("""{"rules":[{"prefix":"{batch3}own","rights":["write"]}]}""");
        await store.AdministerAsync("POST", "/v1/batch/put", Puts(["{batch3}own", "{batch3}secret"]));

        var put = await store.Host.SendAsync("POST", "/v1/batch/put", Puts(["{batch3}own2", "{batch3}other"]), user.Header);
        var get = await store.Host.SendAsync("POST", "/v1/batch/get", """{"keys":["{batch3}own","{batch3}own2","{batch3}secret"]}""", user.Header);

        Assert.Equal(["forbidden", "forbidden"], Members(put, "code"));
        Assert.Equal(["", "not-found", "forbidden"], Members(get, "code"));
        Assert.Equal([true, false, false], Members(get, "record").Select(static record => record.Length > 0));

        var wide = string.Concat(Enumerable.Repeat("\"{batch3}own\",", 100));
        get = await store.Host.SendAsync("POST", "/v1/batch/get", $$"""{"keys":[{{wide}}"{batch3}secret"]}""", user.Header);
        Assert.Equal([.. Enumerable.Repeat("", 100), "forbidden"], Members(get, "code"));
        get = await store.Host.SendAsync("POST", "/v1/batch/get", $$"""{"keys":[{{wide}}"{batch3}own2"]}""", user.Header);
        Assert.Equal([.. Enumerable.Repeat("", 100), "not-found"], Members(get, "code"));
    }

    [Theory]
    [InlineData("put", """{"puts":[]}""", "")]
    [InlineData("put", """{"puts":[{"key":"a","text":"1"},{"key":"%61","text":"2"}]}""", "/puts/1")]
    [InlineData("put", """{"puts":[{"key":"a"}]}""", "/puts/0")]
    [InlineData("put", """{"puts":[{"key":"a","text":"1","keyspace":"k"}]}""", "/puts/0")]
    [InlineData("put", """{"puts":[{"key":"a","text":"1"}],"ifAbsent":1}""", "/ifAbsent")]
    [InlineData("get", """{"keys":[]}""", "/keys")]
    [InlineData("get", """{"keys":["a",""]}""", "/keys/1")]
    [InlineData("get", """{"keys":["a",null]}""", "/keys/1")]
    public async Task InvalidBody_IsRefused_WithTheLocationOfItsMistake(string route, string body, string location) => Assert.Equal(
        location, (await store.Host.SendAsync("POST", $"/v1/batch/{route}", body, store.Root)).AssertProblem(400, "bad-request").Member("pointer") ?? "");

    [Fact]
    public async Task TooManyPutsForOneBucket_ChangeNothing()
    {
        string[] keys = [.. Enumerable.Range(0, 20).Select(i => $"batch4/{i}"), .. Enumerable.Range(0, 129).Select(i => $"batch4/{{one}}{i}")];

        (await store.Host.SendAsync("POST", "/v1/batch/put", Puts(keys), store.Root)).AssertProblem(400, "bad-request");

        Assert.Empty((await store.AdministerAsync("GET", "/v1/kv?prefix=batch4/")).Json["items"]!.AsArray());
    }

    private static string Puts(string[] keys, string more = "") =>
        $$"""{"puts":[{{string.Join(',', keys.Select(static key => $$"""{"key":"{{key}}","text":"new"}"""))}}]{{more}}}""";

    private static string[] Members(TestReply reply, string name) => [.. reply.Json["results"]!.AsArray().Select(result => result![name]?.ToString() ?? "")];
}
