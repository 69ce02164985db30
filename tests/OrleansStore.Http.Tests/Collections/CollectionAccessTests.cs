using OrleansStore.Http.Tests.Access;
using static OrleansStore.Http.Tests.Collections.TestCollection;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>A caller learns nothing through an index that it may not read directly.</summary>
[Trait("Category", "Integration")]
public sealed class CollectionAccessTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Theory, InlineData("users"), InlineData("{users}")]
    public async Task WriterOfItsOwnDocuments_CannotQuery_AndDoesNotLearnTheHolder(string name)
    {
        var users = await Collection(name).CreateAsync();
        await users.PutAsync("secret", User("a"));
        var guard = Ok(await users.QueryAsync("""{"index":"email","equal":["b"],"guard":true}""")).Json["guard"]!.ToJsonString();
        var own = await AsAsync(users, $$"""{"prefix":"{{name}}/@doc/own","rights":["write"]}""");
        var retrying = own with { Headers = [.. own.Headers, ("Idempotency-Key", name)] };

        foreach (var reply in new[]
        {
            await retrying.RecordAsync("PUT", "own1", User("a")),
            await retrying.RecordAsync("PUT", "own1", User("a")),
            await own.PostAsync("outcomes", $$"""{"key":"{{own.KeyOf("own1")}}","requestId":"{{name}}"}"""),
            await own.PostAsync("txn", $$$"""{"then":[{"put":{{{own.PutOf("own1", User("a"))}}}}]}"""),
            await own.PostAsync("batch/put", $$"""{"puts":[{{own.PutOf("own1", User("a"))}}]}"""),
        })
        {
            Assert.Contains("duplicate-value", reply.Text);
            Assert.DoesNotContain("secret", reply.Text);
        }

        foreach (var reply in new[]
        {
            await own.QueryAsync("""{"index":"email","equal":["a"]}"""),
            await own.QueryAsync("""{"index":"team","count":true}"""),
            await own.QueryAsync("""{"index":"none"}"""),
            await own.PostAsync("txn", $$"""{"if":[{{guard}}]}"""),
            await own.SendAsync("GET", "/indexes/email/verify"),
            await own.SendAsync("GET", ""),
            await own.SendAsync("DELETE", "/indexes/email"),
            await store.Host.GetAsync($"/v1/collections?prefix={Uri.EscapeDataString(name)}", own.Headers),
        })
        {
            reply.AssertProblem(403, "forbidden");
        }
    }

    [Fact]
    public async Task ProblemsOfAFailedIndex_NeedTheRightToListTheDocuments()
    {
        var users = Collection("private");
        await users.PutAsync("secret1", User("a"));
        await users.PutAsync("secret2", User("a"));
        await users.CreateAsync();
        var designer = await AsAsync(users, """{"prefix":"private/@schema","rights":["write"]}""");
        var monitor = await store.CreateUserAsync("""{"rights":["monitor"]}""");

        Assert.Contains("secret", (await users.SendAsync("GET", "")).Text);
        foreach (var reply in new[]
        {
            await designer.SendAsync("GET", ""), await designer.SendAsync("GET", "?nearby=true"), await designer.SendAsync("PUT", "/indexes/email", Email),
        })
        {
            Assert.Contains("failed", Ok(reply).Text);
            Assert.DoesNotContain("secret", reply.Text);
        }

        Assert.DoesNotContain("secret", (await store.Host.GetAsync("/v1/kv/private/@schema", designer.Headers)).Text);
        (await designer.SendAsync("GET", "/indexes/team/verify")).AssertProblem(403, "forbidden");
        await Until.TrueAsync("the status warns", async () =>
            (await store.Host.GetAsync("/v1/status", monitor.Header)).Text.Contains("index-failed", StringComparison.Ordinal));
        foreach (var path in new[] { "/v1/status", "/v1/silos", "/metrics", "/health/ready" })
        {
            Assert.DoesNotContain("private", (await store.Host.GetAsync(path, monitor.Header)).Text);
        }
    }

    [Fact]
    public async Task Reader_MayRepeatADeclaration_ButChangeNothing()
    {
        var reader = await AsAsync(await Collection("shared").CreateAsync(), """{"prefix":"shared/","rights":["read"]}""");

        Ok(await reader.SendAsync("PUT", "/indexes/email", Email));
        (await reader.SendAsync("PUT", "/indexes/other", Email)).AssertProblem(403, "forbidden");
        (await reader.SendAsync("PUT", "", """{"minVersion":2}""")).AssertProblem(403, "forbidden");
        (await reader.SendAsync("POST", "/indexes/email/rebuild")).AssertProblem(403, "forbidden");
        await reader.AssertHasAsync();
    }

    private TestCollection Collection(string name) => new(store.Host, name) { Headers = [store.Root] };

    private async Task<TestCollection> AsAsync(TestCollection collection, string rule) =>
        collection with { Headers = [(await store.CreateUserAsync($$"""{"rules":[{{rule}}]}""")).Header] };
}
