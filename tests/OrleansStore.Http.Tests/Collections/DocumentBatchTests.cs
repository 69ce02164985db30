using OrleansStore.Http.Tests.Support;
using static OrleansStore.Http.Tests.Collections.TestCollection;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>The batches and lists of documents.</summary>
[Trait("Category", "Integration")]
public sealed class DocumentBatchTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    [Theory]
    [InlineData("thousand")]
    [InlineData("{thousand}")]
    public async Task Batch_TakesAThousand_AndGivesEachItsOwnResult_AlsoWhenItIsRepeated(string name)
    {
        var users = await new TestCollection(fixture.Host, name) { Headers = [("OrleansStore-Timeout", "50000")] }.CreateAsync();
        await users.PutAsync("first", User("taken"));
        var entries = Enumerable.Range(0, 1000).Select(i => EntryOf($"user {i}", User($"mail{i}"))).ToArray();
        entries[1] = EntryOf("duplicate", User("TAKEN"));
        entries[2] = EntryOf("unfit", """{"Age":"old"}""");
        entries[3] = EntryOf("array", "[]");
        entries[4] = EntryOf(new string('a', 257), "{}");
        entries[5] = EntryOf(new string('|', 100), "{}");
        entries[6] = EntryOf("user 0", User("later"));
        var retrying = users with { Headers = [.. users.Headers, ("Idempotency-Key", $"batch-{name.Length}")] };

        var first = Ok(await retrying.SendAsync("POST", "/documents", BodyOf(entries)));
        var again = Ok(await retrying.SendAsync("POST", "/documents", BodyOf(entries)));

        string[] refused = ["created", "duplicate-value", "invalid-document", "invalid-document", "bad-request", "bad-request", "replaced"];
        Assert.Equal([.. refused, .. Enumerable.Repeat("created", 993)], ResultsOf(first));
        Assert.Equal(ResultsOf(first, "revision"), ResultsOf(again, "revision"));
        Assert.Equal(["user 0"], IdsOf(await users.QueryAsync("""{"index":"email","equal":["later"]}""")));
        Assert.Equal("995", (await users.QueryAsync("""{"index":"email","count":true}""")).Member("count"));
    }

    [Fact]
    public async Task Batch_CanKeepExistingDocuments_AndIsRefusedBeyondItsLimit()
    {
        var users = new TestCollection(fixture.Host, "{absent}");
        await users.PutAsync("1", User("old"));

        var reply = await users.SendAsync("POST", "/documents", $$"""{"ifAbsent":true,"put":[{{EntryOf("1", "{}")}},{{EntryOf("2", "{}")}}]}""");
        var tooMany = await users.SendAsync("POST", "/documents", BodyOf(Enumerable.Range(3, 1001).Select(i => EntryOf($"{i}", "{}"))));

        Assert.Equal(["precondition-failed", "created"], ResultsOf(reply));
        tooMany.AssertProblem(400, "bad-request");
        Assert.Equal(["1", "2"], IdsOf(await users.SendAsync("GET", "/documents")));
    }

    [Fact]
    public async Task BatchOfRecords_StoresTheDocumentsBesideARefusedOne()
    {
        var users = await new TestCollection(fixture.Host, "{records}").CreateAsync();

        var reply = await users.PostAsync("batch/put", $$"""{"puts":[{{users.PutOf("1", "{}")}},{{users.PutOf("2", "[]")}},{{users.PutOf("3", "{}")}}]}""");

        Assert.Equal(["created", "invalid-document", "created"], ResultsOf(reply));
    }

    [Fact]
    public async Task List_HasPages_AndShowsARecordThatIsNoDocumentAsNull()
    {
        var notes = new TestCollection(fixture.Host, "listed");
        await notes.PutAsync("a", "no JSON");
        Ok(await notes.SendAsync("POST", "/documents", BodyOf([EntryOf("b c", "{}"), EntryOf("d", "{}")])));

        var first = await notes.SendAsync("GET", "/documents?limit=2");
        var second = await notes.SendAsync("GET", $"/documents?cursor={first.Member("next")}");

        Assert.Equal(["a", "b c", "d"], [.. IdsOf(first), .. IdsOf(second)]);
        Assert.Null(first.Json["items"]![0]!["document"]);
        Assert.Null(second.Member("next"));
    }

    [Fact]
    public async Task ReaderThatStatesItsVersion_GetsNoIncompatibleDocument()
    {
        var users = await new TestCollection(fixture.Host, "versioned").CreateAsync();
        Ok(await users.SendAsync("PUT", "", """{"versions":true}"""));
        await users.SettleAsync();
        const string Query = """{"index":"email","equal":["none"],"version":1}""";

        await users.PutAsync("1", """{"$version":2,"$compatibleWith":1}""");
        Assert.Equal((200, 200, 200), await StatusesAsync());
        await users.PutAsync("1", """{"$version":3,"$compatibleWith":2}""");

        Assert.Equal((412, 412, 412), await StatusesAsync());
        Assert.Equal(200, (await users.SendAsync("GET", "/documents/1?version=2")).Status);
        (await users.SendAsync("PATCH", "/documents/1", """{"$version":null}""")).AssertProblem(422, "invalid-document");

        async Task<(int, int, int)> StatusesAsync() => (
            (await users.SendAsync("GET", "/documents/1?version=1")).Status,
            (await users.SendAsync("GET", "/documents?version=1")).Status,
            (await users.QueryAsync(Query)).Status);
    }

    private static string EntryOf(string id, string document) => $$"""{"id":"{{id}}","document":{{document}}}""";

    private static string BodyOf(IEnumerable<string> entries) => $$"""{"put":[{{string.Join(',', entries)}}]}""";

    private static string[] ResultsOf(TestReply reply, string member = "outcome") =>
        [.. Ok(reply).Json["results"]!.AsArray().Select(result => $"{result![member] ?? result["code"]}")];
}
