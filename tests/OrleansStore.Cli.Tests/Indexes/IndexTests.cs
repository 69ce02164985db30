using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Indexes;

/// <summary><c>ostore index</c> and <c>ostore query</c>, and the commands that write documents, on a real store.</summary>
[Trait("Category", "Integration")]
public sealed class IndexTests(StoreFixture own) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(own.Addresses);

    [Theory]
    [InlineData("--equal blue", "2 1")]
    [InlineData("--equal=blue --descending --limit 1", "1")]
    [InlineData("--any-of red,blue --greater-than 9", "3 1")]
    [InlineData("--any-of red,blue --equal 20", "3")]
    [InlineData("--equal blue --any-of 9,20", "2")]
    [InlineData("--at-least c --at-most red", "3")]
    [InlineData("--equal null", "4")]
    [InlineData("--starts-with bl --where Age>=18 --where Tags[]=new", "1")]
    [InlineData("--equal blue --not-equal 9", "1")]
    [InlineData("--none-of blue,null --eventual", "3")]
    [InlineData("--equal blue --where Age!=36 --max-stale 1h", "2")]
    [InlineData("--equal blue --where Team==blue --where Age<>9", "1")]
    [InlineData("--where Version=1.10", "3")]
    [InlineData("--where Admin=true", "3")]
    [InlineData("--where Joined:time<2026-01-01T00:00:00Z", "2")]
    public async Task Query_PrintsAndCountsTheMatches(string options, string ids)
    {
        await RunAsync("put", "sample/@doc/1", "{\n  \"Team\": \"blue\", \"Age\": 36, \"Tags\": [\"old\", \"new\"]\n}");
        await RunAsync("put", "sample/@doc/2", """{"Team":"blue","Age":9,"Joined":"2026-01-01T00:30:00+01:00"}""");
        await RunAsync("put", "sample/@doc/3", """{"Team":"red","Age":20,"Admin":true,"Version":"1.10"}""");
        await RunAsync("put", "sample/@doc/4", """{"Age":1,"Version":"1.1"}""");
        await RunAsync("index", "create", "sample", "team", "Team:text", "Age:number");
        string[] query = ["query", "sample", "team", .. options.Split(' ')];

        var json = (await RunAsync([.. query, "-o", "json"])).Lines.Select(static line => JsonElement.Parse(line)).ToList();

        Assert.Equal(ids, string.Join(' ', (await RunAsync(query)).Lines.Select(static line => line.Split(' ')[0])));
        Assert.Equal(ids, string.Join(' ', json.Select(static item => item.GetProperty("id").GetString())));
        Assert.All(json, static item => Assert.True(item.GetProperty("document").GetProperty("Age").GetInt32() > 0));
        var counted = await _ostore.RunAsync([.. query, "--count"]);
        Assert.Equal(options.Contains("--limit", StringComparison.Ordinal) ? (2, "") : (0, $"{json.Count}"), (counted.Exit, counted.Output.Trim()));
    }

    [Fact]
    public async Task ExactCase_IgnoresAMemberInAnotherCase_AndIdsArePlain()
    {
        await RunAsync("document", "put", "cases", "a b|c", """{"t":1}""");
        await RunAsync("document", "put", "cases", "other", """{"T":1}""");

        await RunAsync("index", "create", "cases", "t", "t:number", "--exact-case");

        Assert.Equal(["""a b|c  {"t":1}"""], (await RunAsync("query", "cases", "t", "--equal", "1")).Lines);
    }

    [Fact]
    public async Task Index_ReportsItsFailure_AndIsRebuiltVerifiedAndDropped()
    {
        string[] scope = ["--namespace", "shop"];
        await RunAsync(["put", "life/@doc/1", """{"Email":"a"}""", .. scope]);
        await RunAsync(["put", "life/@doc/2", """{"Email":"A"}""", .. scope]);
        string[] create = ["index", "create", "life", "email", "Email:text", "--unique", "--ignore-case", .. scope];

        Assert.Matches("email: document [12]: ", (await _ostore.RunAsync(create)).Ends(ExitCode.Failed).Errors);
        Assert.Matches("email: document [12]: ", (await RunAsync(["index", "show", "life", .. scope])).Output);
        Assert.Matches(@"^life +email +failed +unique \(Email: Text\) ignoring case$", (await RunAsync(["index", "list", .. scope])).Lines[1]);
        Assert.Contains("could not be built", (await _ostore.RunAsync(["query", "life", "email", .. scope])).Ends(ExitCode.Failed).Errors);
        await Until.TrueAsync("the status warns", async () =>
            (await _ostore.RunAsync("status")).Output.Contains("ostore index list", StringComparison.Ordinal));

        await RunAsync(["del", "life/@doc/2", .. scope]);
        Assert.Equal(["the index email is ready"], (await RunAsync(["index", "rebuild", "life", "email", .. scope])).Lines);
        await RunAsync(["index", "verify", "life", "email", .. scope]);
        Assert.Equal("life/%40doc/1", (await RunAsync(["query", "life", "email", "-o", "json", .. scope])).Json.GetProperty("key").GetString());
        Assert.Equal("~shop/life", (await RunAsync("index", "list", "~shop/", "-o", "json")).Json.GetProperty("name").GetString());

        Assert.Equal(["the index email is dropped"], (await RunAsync(["index", "drop", "life", "email", .. scope])).Lines);
        Assert.Contains("was dropped", (await _ostore.RunAsync(create)).Ends(ExitCode.Failed).Errors);
        (await _ostore.RunAsync("index", "show", "life")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task PutTxnAndIncr_ExplainARefusal()
    {
        await RunAsync("index", "create", "users", "email", "Email:text:required", "--unique");
        await RunAsync("put", "users/@doc/1", """{"Email":"a"}""");

        Assert.Matches("doc/2.*same value as.*doc/1.*'email'", await RefuseAsync("put", "users/@doc/2", """{"Email":"a"}""", "--idempotency-key", "second"));
        Assert.Contains("unique value", (await RunAsync("outcome", "users/@doc/2", "second")).Output);
        Assert.Contains("duplicate-value", await RefuseAsync("txn", "--put", "other=1", "--put", """users/@doc/2={"Email":"a"}""", "-o", "json"));
        Assert.Contains("does not fit the index 'email'", await RefuseAsync("put", "users/@doc/2", "{}"));
        Assert.Contains("does not fit", await RefuseAsync("incr", "users/@doc/2"));
        Assert.Single((await RunAsync("scan", "users/@doc/", "--keys-only")).Lines);
        (await _ostore.RunAsync("get", "other")).Ends(ExitCode.NotFound);

        async Task<string> RefuseAsync(params string[] arguments) => (await _ostore.RunAsync(arguments)).Ends(ExitCode.PreconditionFailed).Errors;
    }

    [Fact]
    public async Task Undelete_RestoresTheOtherDocuments_AndFails()
    {
        await RunAsync("put", "back/@doc/1", """{"Email":"a"}""");
        await RunAsync("put", "back/@doc/2", "no JSON");
        await RunAsync("put", "back/@doc/3", """{"Email":"c"}""");
        await RunAsync("del", "--prefix", "back/@doc/");
        await RunAsync("index", "create", "back", "email", "Email:text", "--unique");
        await RunAsync("put", "back/@doc/4", """{"Email":"a"}""");

        var result = (await _ostore.RunAsync("undelete", "back/", "-o", "json")).Ends(ExitCode.Failed);

        Assert.Equal((1, 2), (result.Json.GetProperty("count").GetInt32(), result.Json.GetProperty("refused").GetInt32()));
        Assert.Contains("back/@doc/1: another document has its value", result.Errors);
        Assert.Contains("back/@doc/2: it does not fit", result.Errors);
        Assert.Equal(["4  {\"Email\":\"a\"}", "3  {\"Email\":\"c\"}"], (await RunAsync("query", "back", "email")).Lines);
    }

    [Fact]
    public async Task Import_WritesTheOtherDocuments_AndFails_AndTheirExportGivesReadyIndexes()
    {
        await RunAsync("keyspace", "create", "source", "--buckets", "2");
        await RunAsync("keyspace", "create", "copy", "--buckets", "4");
        await RunAsync("index", "create", "users", "email", "Email:number", "--unique", "-k", "source");
        await RunAsync("put", "users/@doc/holder", """{"Email":7}""", "-k", "source");
        var lines = Enumerable.Range(0, 1100).Select(static i => Line($"users/@doc/{i}", i == 600 ? "{" : $$"""{"Email":{{i}}}"""));

        var refused = (await ImportAsync(string.Concat(lines), "-k", "source", "--format", "ndjson-text", "-o", "json")).Ends(ExitCode.Failed);
        (await ImportAsync((await RunAsync("export", "-k", "source")).Output, "-k", "copy")).Ends(ExitCode.Ok);

        Assert.Equal((1098, 2), (refused.Json.GetProperty("written").GetInt32(), refused.Json.GetProperty("refused").GetInt32()));
        Assert.Matches("line 8: .*doc/7.*same value", refused.Errors);
        Assert.Matches("line 601: .*does not fit", refused.Errors);
        var copied = (await RunAsync("query", "users", "email", "-k", "copy")).Lines;
        Assert.Equal(1099, copied.Length);
        Assert.Equal((await RunAsync("query", "users", "email", "-k", "source")).Lines, copied);
        await RunAsync("index", "verify", "users", "email", "-k", "copy");
        (await _ostore.RunAsync("put", "users/@doc/x", """{"Email":7}""", "-k", "copy")).Ends(ExitCode.PreconditionFailed);
    }

    [Fact]
    public async Task Import_OfASchemaThatTheDocumentsDoNotFit_Fails()
    {
        await RunAsync("put", "unfit/@doc/1", """{"Age":"old"}""");
        var schema = """{"format":2,"indexes":[{"name":"age","members":[{"path":["Age"],"kind":"number"}]}]}""";

        var result = await ImportAsync(Line("unfit/@schema", schema), "--format", "ndjson-text");

        Assert.Contains("age: document 1: ", result.Ends(ExitCode.Failed).Errors);
        await RunAsync("index", "drop", "unfit", "age");
    }

    private static string Line(string key, string value) => JsonSerializer.Serialize(new { key, value }) + "\n";

    private Task<CliResult> ImportAsync(string input, params string[] options) =>
        _ostore.RunAsync(Encoding.UTF8.GetBytes(input), CancellationToken.None, ["import", "-", .. options]);

    private async Task<CliResult> RunAsync(params string[] arguments) => (await _ostore.RunAsync(arguments)).Ends(ExitCode.Ok);
}
