using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Documents;

/// <summary><c>ostore document</c> and <c>ostore import --collection</c> on a real store.</summary>
[Trait("Category", "Integration")]
public sealed class DocumentCommandTests(StoreFixture own) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(own.Addresses);

    [Theory]
    [InlineData("ada")]
    [InlineData("a b|c/100%", "--namespace", "shop")]
    public async Task Document_IsPutPatchedReadAndDeleted_UnderItsConditions(string id, params string[] scope)
    {
        await RunAsync(ExitCode.NotFound, "get");
        await RunAsync(ExitCode.NotFound, "patch", "{}");
        var revision = (await RunAsync(ExitCode.Ok, "put", """{"a":1.50,"b":2}""", "--if-absent", "--ttl", "1h", "-o", "json")).Json.GetProperty("revision");
        await RunAsync(ExitCode.PreconditionFailed, "put", "{}", "--if-absent");
        await RunAsync(ExitCode.PreconditionFailed, "put", "[]");
        await RunAsync(ExitCode.Usage, "patch", "[]");
        await RunAsync(ExitCode.Usage, "patch", "{");

        Assert.StartsWith("patched", (await RunAsync(ExitCode.Ok, "patch", """{"b":null,"c":3}""", "--if-revision", $"{revision}")).Output);

        Assert.Equal("""{"a":1.50,"c":3}""", (await RunAsync(ExitCode.Ok, "get")).Output);
        var json = (await RunAsync(ExitCode.Ok, "get", "-o", "json")).Json;
        Assert.Equal((id, 3), (json.GetProperty("id").GetString(), json.GetProperty("document").GetProperty("c").GetInt32()));
        Assert.True(json.TryGetProperty("expires", out _));
        await RunAsync(ExitCode.PreconditionFailed, "delete", "--if-revision", $"{revision}");
        await RunAsync(ExitCode.Ok, "delete");
        await RunAsync(ExitCode.NotFound, "delete");

        async Task<CliResult> RunAsync(ExitCode exit, string command, params string[] rest) =>
            (await _ostore.RunAsync(["document", command, "users", id, .. rest, .. scope])).Ends(exit);
    }

    [Fact]
    public async Task Document_UnderAnUnescapedKey_IsFoundByItsId()
    {
        (await _ostore.RunAsync("put", "old/@doc/a b", "{}")).Ends(ExitCode.Ok);

        Assert.Equal("{}", (await _ostore.RunAsync("document", "get", "old", "a b")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Import_NamesEachRefusedDocument_AndStoresTheOthers()
    {
        (await _ostore.RunAsync("index", "create", "mixed", "email", "email:text", "--unique")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("document", "put", "mixed", "old", """{"email":"taken"}""")).Ends(ExitCode.Ok);
        string[] lines =
        [
            """{"id":"a b","email":"a"}""", """{"id":2,"email":""", """{"email":"c"}""", """{"id":"","email":"d"}""", """{"id":"a b","email":"e"}""",
            """{"id":6,"email":"taken"}""", """{"id":7,"email":7}""", """{"id":1e3}""", "42", $$"""{"id":10,"text":"{{new string('x', 1_500_000)}}"}""",
            """{"id":12345678901234567890123,"email":"z"}""",
        ];

        var result = (await ImportAsync("mixed", Encoding.UTF8.GetBytes(string.Join('\n', lines)))).Ends(ExitCode.Failed);

        var refused = result.Errors.Split('\n').Where(static line => line.StartsWith("not imported", StringComparison.Ordinal));
        Assert.Equal(Enumerable.Range(2, 9).Select(static line => $"{line}"), refused.Select(static line => line.Split(' ')[3].TrimEnd(':', ',')));
        Assert.Equal(["imported 2 documents into mixed, refused 9"], result.Lines);
        var stored = await _ostore.RunAsync("query", "mixed", "email", "--not-equal", "taken");
        Assert.Equal([$"a b  {lines[0]}", $"12345678901234567890123  {lines[^1]}"], stored.Lines);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Import_ReadsAnIndentedArray_WithAByteOrderMark(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var file = "[\r\n  {\r\n    \"_id\": { \"$oid\": \"1\" },\r\n    \"name\": \"Zoë B\"\r\n  }\r\n]\r\n";

        (await ImportAsync(name, [.. encoding.Preamble, .. encoding.GetBytes(file)], "_id.$oid")).Ends(ExitCode.Ok);

        Assert.Equal("""{"_id":{"$oid":"1"},"name":"Zoë B"}""", (await _ostore.RunAsync("document", "get", name, "1")).Output);
    }

    [Fact]
    public async Task Import_StoresSeveralBatches_AndCanKeepExistingDocuments()
    {
        var file = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 2100).Select(static id => $"{{\"id\":{id}}}\n")));
        (await _ostore.RunAsync("document", "put", "many", "7", """{"kept":true}""", "--namespace", "shop")).Ends(ExitCode.Ok);

        var result = await ImportAsync("many", file, "id", "--if-absent", "--expect", "2100", "--namespace", "shop", "-o", "json");

        Assert.Equal("""{"imported":2099,"existing":1,"refused":0}""", result.Ends(ExitCode.Ok).Output.Trim());
        Assert.Equal("""{"kept":true}""", (await _ostore.RunAsync("document", "get", "many", "7", "--namespace", "shop")).Output);
        Assert.Equal("""{"id":2099}""", (await _ostore.RunAsync("document", "get", "many", "2099", "--namespace", "shop")).Output);
    }

    [Fact]
    public async Task Import_UnderALock_StopsOnceTheLockIsLost()
    {
        using var store = own.Connect();
        var held = await store.AcquireLockAsync("import");
        var locked = new Ostore(own.Addresses) { Locks = held.Token.ToString() };
        string[] import = ["import", "-", "--collection", "locked", "--id", "id", "--if-absent"];

        var first = await locked.RunAsync("""[{"id":1}]"""u8.ToArray(), CancellationToken.None, import);
        var again = await locked.RunAsync("""[{"id":1}]"""u8.ToArray(), CancellationToken.None, import);
        await held.ReleaseAsync();
        var late = await locked.RunAsync("""[{"id":2}]"""u8.ToArray(), CancellationToken.None, import);

        Assert.Contains("imported 1 ", first.Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        Assert.Contains("1 existed", again.Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        Assert.Contains("before line 1 ", late.Ends(ExitCode.PreconditionFailed).Errors, StringComparison.Ordinal);
        (await _ostore.RunAsync("document", "get", "locked", "2")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Import_RefusesWhatItCannotDo()
    {
        Assert.Contains("line 1, document 2: ", (await ImportAsync("some", """[{"id":1},{}]"""u8.ToArray())).Errors, StringComparison.Ordinal);
        (await ImportAsync("none", [])).Ends(ExitCode.Failed);
        (await ImportAsync("none", Encoding.Unicode.GetBytes("{}"))).Ends(ExitCode.Failed);
        (await ImportAsync("none", [], "id", "--skip", "1")).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("import", "-", "--collection", "none")).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("import", "-", "--id", "id")).Ends(ExitCode.Usage);
    }

    private Task<CliResult> ImportAsync(string collection, byte[] file, string id = "id", params string[] options) =>
        _ostore.RunAsync(file, CancellationToken.None, ["import", "-", "--collection", collection, "--id", id, .. options]);
}
