using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Tests.Support;
using static OrleansStore.Http.Tests.Collections.TestCollection;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>Definitions and queries through HTTP, on a real store.</summary>
[Trait("Category", "Integration")]
public sealed class CollectionRouteTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    public static TheoryData<string, string> BadQueries => new()
    {
        { "", "not JSON" },
        { """{"index":"team"} x""", "not JSON" },
        { "[]", "A query is a JSON object" },
        { "{}", "'index'" },
        { """{"index":"team","order":1}""", "no others" },
        { """{"index":"team","limit":1,"limit":2}""", "at most once" },
        { """{"index":"team","limit":1001}""", "from 1 to 1000" },
        { """{"index":"team","descending":"yes"}""", "true or false" },
        { """{"index":"team","equal":"blue"}""", "must be an array" },
        { """{"index":"team","equal":[["blue"]]}""", "a string, a number" },
        { """{"index":"team","equal":[{}]}""", "anyOf" },
        { """{"index":"team","equal":[7]}""", "Team" },
        { """{"index":"team","equal":["\ud800"]}""", "Team" },
        { """{"index":"team","equal":["blue"],"atLeast":"old"}""", "Age" },
        { """{"index":"team","equal":["blue",1,2]}""", "member" },
        { """{"index":"team","cursor":"nonsense"}""", "cursor" },
        { """{"index":"team","where":[{"path":["Age"]}]}""", "no condition" },
        { """{"index":"team","where":[{"path":[],"equal":1}]}""", "path" },
        { """{"index":"team","where":[{"path":["Age"],"equal":1,"anyOf":[2]}]}""", "not both" },
        { """{"index":"team","where":[{"path":["Age"],"kind":"number","anyOf":[1,true]}]}""", "Age" },
        { $$"""{"index":"team","equal":[{"anyOf":[{{string.Join(',', Enumerable.Range(0, 33).Select(static i => $"\"{i}\""))}}]}]}""", "32" },
        { $$"""{"index":"team","where":[{{string.Join(',', Enumerable.Repeat("""{"path":["Age"],"equal":1}""", 9))}}]}""", "8" },
        { $$"""{"index":"team","startsWith":"{{new string('a', 500)}}"}""", "bytes" },
    };

    [Theory]
    [InlineData("""{"index":"team","equal":["blue"]}""", "2 1")]
    [InlineData("""{"index":"team","equal":["blue"],"descending":true}""", "1 2")]
    [InlineData("""{"index":"team","equal":[{"anyOf":["red","blue"]}]}""", "2 3 1")]
    [InlineData("""{"index":"team","equal":[{"anyOf":["red","blue"]}],"greaterThan":9,"atMost":36}""", "3 1")]
    [InlineData("""{"index":"team","atLeast":"green","lessThan":"red","cursor":null}""", "4")]
    [InlineData("""{"index":"team","where":[{"path":["Age"],"atLeast":18},{"path":["Email"],"startsWith":"A"}]}""", "1 4")]
    [InlineData("""{"index":"email","equal":["ADA@example.org"]}""", "1")]
    [InlineData("""{"index":"email","startsWith":"a"}""", "1 4")]
    [InlineData("""{"index":"email","equal":["nobody"]}""", "")]
    public async Task Query_FindsCountsAndPages_TheSameDocuments(string query, string ids)
    {
        var users = await SampleAsync();
        var request = JsonNode.Parse(query)!;
        List<string> paged = [];

        request["limit"] = 1;
        do
        {
            var page = await users.QueryAsync(request.ToJsonString());
            paged.AddRange(IdsOf(page));
            request["cursor"] = page.Member("next");
        }
        while (request["cursor"] is not null);

        Assert.Equal((ids, ids), (string.Join(' ', IdsOf(await users.QueryAsync(query))), string.Join(' ', paged)));
        Assert.Equal($"{paged.Count}", Ok(await users.QueryAsync($"{query[..^1]},\"count\":true}}")).Member("count"));
    }

    [Theory, MemberData(nameof(BadQueries))]
    public async Task BadQuery_GetsAnErrorThatNamesTheMistake(string query, string detail) =>
        Assert.Contains(detail, (await (await SampleAsync()).QueryAsync(query)).AssertProblem(400, "bad-request").Member("detail"));

    [Fact]
    public async Task Cursor_OfAnotherQuery_IsRefused()
    {
        var (users, others) = (await SampleAsync(), await Collection("others").CreateAsync());
        var cursor = (await users.QueryAsync("""{"index":"team","equal":["blue"],"limit":1}""")).Member("next");

        foreach (var (collection, query) in new[]
        {
            (others, """{"index":"team","equal":["blue"]"""), (users, """{"index":"team","equal":["red"]"""), (users, """{"index":"email" """),
            (users, """{"index":"team","equal":["blue"],"descending":true"""),
        })
        {
            Assert.Contains("cursor", (await collection.QueryAsync($"{query},\"cursor\":\"{cursor}\"}}")).AssertProblem(400, "bad-request").Member("detail"));
        }
    }

    [Theory]
    [InlineData("/indexes/i", "{", 400)]
    [InlineData("/indexes/i", "{}", 400)]
    [InlineData("/indexes/i", """{"members":[{"path":["a"],"kind":"date"}]}""", 400)]
    [InlineData("/indexes/i", """{"members":[{"path":"a","kind":"text"}]}""", 400)]
    [InlineData("/indexes/i", """{"members":[{"path":["a"],"kind":"number","default":"many"}]}""", 400)]
    [InlineData("/indexes/i", """{"members":[{"path":["a"],"kind":"text"}],"dropped":true}""", 400)]
    [InlineData("/indexes/i", """{"members":[{"path":["a"],"kind":"text"}],"name":"other"}""", 400)]
    [InlineData("/indexes/a%20b", Team, 400)]
    [InlineData("/indexes/i?wait=true", Team, 400)]
    [InlineData("%2F@doc", "{}", 400)]
    [InlineData("%FF", "{}", 400)]
    [InlineData("", """{"minVersion":0}""", 400)]
    [InlineData("", """{"indexes":[null]}""", 400)]
    [InlineData("", """{"drop":"none"}""", 404)]
    [InlineData("", """{"create":false}""", 404)]
    public async Task BadDefinition_IsRefused_AndCreatesNothing(string suffix, string body, int status)
    {
        (await Collection("refused").SendAsync("PUT", suffix, body)).AssertProblem(status, status == 400 ? "bad-request" : "not-found");

        Assert.Equal("0", (await fixture.Host.GetAsync("/v1/count?prefix=refused")).Member("count"));
    }

    [Theory]
    [InlineData("PUT", "")]
    [InlineData("POST", "/query")]
    public async Task OversizedBody_IsRefused(string method, string suffix) =>
        (await Collection("large").SendAsync(method, suffix, "{}".PadRight(CollectionPaths.MaxBodyBytes + 1))).AssertProblem(413, "value-too-large");

    [Fact]
    public async Task Index_FailsOnDuplicates_IsRebuilt_AndIsDroppedForGood()
    {
        var users = Collection("life");
        await users.PutAsync("1", User("a"));
        await users.PutAsync("2", User("A"));
        await users.CreateAsync();

        var failed = await users.SendAsync("GET", "/indexes/email");
        Assert.Equal("failed", failed.Member("state"));
        Assert.NotEmpty(failed.Json["problems"]!.AsArray());
        (await users.QueryAsync("""{"index":"email"}""")).AssertProblem(409, "index-not-ready");
        await Until.TrueAsync("the status warns", async () => await WarnsAsync());
        Assert.DoesNotContain("life", (await fixture.Host.GetAsync("/health/ready")).Text);

        await users.PutAsync("2", User("b"));
        Ok(await users.SendAsync("POST", "/indexes/email/rebuild"));
        await users.SettleAsync();
        await users.AssertHasAsync("1", "2");
        await Until.TrueAsync("the warning ends", async () => !await WarnsAsync());
        (await users.SendAsync("PUT", "/indexes/email", Team)).AssertProblem(412, "precondition-failed");

        Assert.Equal("dropped", Ok(await users.SendAsync("DELETE", "/indexes/email")).Member("state"));
        await users.SettleAsync();
        await users.PutAsync("3", User("b"));
        (await users.SendAsync("PUT", "/indexes/email", Email)).AssertProblem(409, "index-not-ready");
        Assert.Contains("email, team", (await users.SendAsync("GET", "/indexes/none")).AssertProblem(404, "not-found").Member("detail"));

        async Task<bool> WarnsAsync() => (await fixture.Host.GetAsync("/v1/status")).Text.Contains("index-failed", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_WithSlashesAndBraces_AreOneSegment_AndAreListedInPages()
    {
        string[] names = ["t/{a b}/query", "t/{é}/indexes/email", "t/{é}/users"];
        Ok(await fixture.Host.SendAsync("PUT", "/v1/keyspaces/tenants", """{"buckets":2}"""));
        foreach (var name in names)
        {
            var users = await (Collection(name) with { Root = "/v1/keyspaces/tenants" }).CreateAsync();
            await users.PutAsync("1", User("a"));
            await users.AssertHasAsync("1");
        }

        List<string> listed = [];
        for (var cursor = ""; cursor is not null;)
        {
            var page = Ok(await fixture.Host.GetAsync($"/v1/keyspaces/tenants/collections?prefix=t/&limit=1&cursor={Uri.EscapeDataString(cursor)}"));
            listed.AddRange(page.Json["items"]!.AsArray().Select(static item => (string)item!["name"]!));
            cursor = page.Member("next");
        }

        Assert.Equal(names, listed);
        (await Collection(names[0]).SendAsync("GET", "")).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task GuardOfALookup_FailsATransaction_OnceAnotherDocumentHasTheValue()
    {
        var users = await Collection("guarded").CreateAsync();
        var guard = Ok(await users.QueryAsync("""{"index":"email","equal":["a"],"guard":true}""")).Json["guard"]!.ToJsonString();
        var transaction = $$$"""{"if":[{{{guard}}}],"then":[{"put":{"key":"invitation","text":"a"}}]}""";

        Ok(await users.PostAsync("txn", transaction));
        await users.PutAsync("1", User("a"));

        (await users.PostAsync("txn", transaction)).AssertProblem(412, "precondition-failed");
    }

    [Fact]
    public async Task Answers_ConformToTheOpenApiDocument()
    {
        var users = await SampleAsync();
        var schemas = OpenApiDocument.Parse((await fixture.Host.GetAsync("/openapi/v1.json")).Text, "json").Document!.Components!.Schemas!;
        var page = (await users.QueryAsync("""{"index":"email","equal":["bo"],"guard":true}""")).Json;

        Assert.Equal(User("bo", age: 9), page["items"]![0]!["document"]!.ToJsonString());
        JsonSchemaAssert.Conforms(schemas[nameof(QueryAnswer)], page);
        JsonSchemaAssert.Conforms(schemas[nameof(CollectionsAnswer)], (await fixture.Host.GetAsync("/v1/collections?prefix=sample")).Json);
        JsonSchemaAssert.Conforms(schemas["ProblemAnswer"], (await users.RecordAsync("PUT", "5", User("bo"))).Json);
    }

    [Fact]
    public async Task Pages_OfLargeDocuments_AreShortened_ToFitTheBudget()
    {
        await using var host = await TestHost.StartAsync(options: new() { MaxBufferedAnswerBytes = 4 << 20 });
        var users = await new TestCollection(host, "large").CreateAsync();
        var ids = Enumerable.Range(10, 12).Select(static id => $"{id}").ToList();
        foreach (var id in ids)
        {
            await users.PutAsync(id, $$"""{"Email":"{{id}}","Text":"{{new string('x', 500_000)}}"}""");
        }

        List<string> found = [];
        for (var cursor = "null"; ;)
        {
            var page = await users.QueryAsync($$"""{"index":"email","cursor":{{cursor}}}""");
            Assert.InRange(page.Body.Length, 0, 4 << 20);
            found.AddRange(IdsOf(page));
            if ((cursor = page.Json["next"]?.ToJsonString()) is null)
            {
                break;
            }
        }

        Assert.Equal(ids, found);
    }

    private TestCollection Collection(string name) => new(fixture.Host, name);

    private async Task<TestCollection> SampleAsync()
    {
        var users = await Collection("sample").CreateAsync();
        await Task.WhenAll(
            users.PutAsync("1", User("Ada@example.org", age: 36)), users.PutAsync("2", User("bo", age: 9)), users.PutAsync("3", User("cy", "red", 20)),
            users.PutAsync("4", User("Al", "green")));
        return users;
    }
}
