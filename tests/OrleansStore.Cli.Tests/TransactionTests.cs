using System.Text;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>txn against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class TransactionTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Transaction_OfOptions_HappensOnceAsAWhole()
    {
        string[] move = ["txn", "--if-absent", "{t1}sent", "--put", "{t1}sent=1", "--put", "{t1}a%3Db=x=y"];

        var first = (await _ostore.RunAsync(move)).Ends(ExitCode.Ok);
        var second = (await _ostore.RunAsync(move)).Ends(ExitCode.PreconditionFailed);

        Assert.Equal(["created {t1}sent", "created {t1}a=b"], first.Lines[..2]);
        Assert.Contains("that {t1}sent does not exist", second.Errors);
        Assert.Equal("x=y", (await _ostore.RunAsync("get", "{t1}a=b")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Transaction_ObeysEveryKindOfGuard()
    {
        var revision = (await _ostore.RunAsync("put", "{t2}a", "1", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("revision").GetUInt64();

        (await _ostore.RunAsync("txn", "--if-exists", "{t2}a", "--if-revision", $"{{t2}}a={revision}", "--if-value", "{t2}a=1", "--put", "{t2}b=1"))
            .Ends(ExitCode.Ok);
        (await _ostore.RunAsync("txn", "--if-exists", "{t2}none", "--put", "{t2}b=2")).Ends(ExitCode.PreconditionFailed);
        (await _ostore.RunAsync("txn", "--if-revision", "{t2}a=999999", "--put", "{t2}b=2")).Ends(ExitCode.PreconditionFailed);
        (await _ostore.RunAsync("txn", "--if-value", "{t2}a=2", "--delete", "{t2}b")).Ends(ExitCode.PreconditionFailed);
        Assert.Equal("1", (await _ostore.RunAsync("get", "{t2}b")).Output);
        Assert.StartsWith("all guards hold", (await _ostore.RunAsync("txn", "--if-exists", "{t2}a")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Transaction_IsReadFromFileAndInput()
    {
        const string json = """
            {"guards":[{"key":"{t3}a","exists":false}],
             "then":[{"put":{"key":"%7Bt3}a","value":"AAH/","contentType":"x/y"}},{"delete":{"key":"{t3}b"}}]}
            """;
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "txn.json");
        await File.WriteAllTextAsync(path, json);

        var done = (await _ostore.RunAsync("txn", path, "--output", "json")).Ends(ExitCode.Ok).Json;
        var again = (await _ostore.RunAsync(Encoding.UTF8.GetBytes(json), default, "txn", "-", "--output", "json")).Ends(ExitCode.PreconditionFailed);

        Assert.Equal(
            ["created", "missing"], done.GetProperty("operations").EnumerateArray().Select(operation => operation.GetProperty("operation").GetString()));
        Assert.Equal(0, again.Json.GetProperty("failedGuard").GetInt32());
        Assert.Equal(new byte[] { 0, 1, 255 }, (await _ostore.RunAsync("get", "{t3}a")).Bytes);
    }

    [Fact]
    public async Task Transaction_TakesPlainText_HoweverItWasSaved()
    {
        const string json = """{"then":[{"put":{"key":"{t9}a","text":"größe"}}]}""";

        (await _ostore.RunAsync([.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(json)], default, "txn", "-")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(json.Replace("}a", "}b", StringComparison.Ordinal))], default,
            "txn", "-")).Ends(ExitCode.Ok);

        Assert.Equal("größe", (await _ostore.RunAsync("get", "{t9}a")).Output);
        Assert.Equal("größe", (await _ostore.RunAsync("get", "{t9}b")).Output);
    }

    [Fact]
    public async Task Transaction_TakesAnyKeys()
    {
        string[] puts = [.. Enumerable.Range(0, 20).Select(i => $"--put=txn4/{i}=x")];

        (await _ostore.RunAsync(["txn", "--if-exists", "txn4/none", .. puts])).Ends(ExitCode.PreconditionFailed);
        (await _ostore.RunAsync("get", "txn4/0")).Ends(ExitCode.NotFound);
        (await _ostore.RunAsync(["txn", .. puts])).Ends(ExitCode.Ok);
        Assert.Equal("x", (await _ostore.RunAsync("get", "txn4/19")).Output);
    }

    [Theory]
    [InlineData("{", "not JSON")]
    [InlineData("[]", "must be an object")]
    [InlineData("{}", "neither a condition nor an operation")]
    [InlineData("""{"then":[],"when":[]}""", "'when'")]
    [InlineData("""{"guards":[{"key":"a"}]}""", "guards[0]")]
    [InlineData("""{"guards":[{"key":"a","exist":true}]}""", "'exist'")]
    [InlineData("""{"guards":[{"key":"a","revision":-1}]}""", "revision")]
    [InlineData("""{"then":[{"put":{"key":"a"}}]}""", "then[0].put: The value is missing")]
    [InlineData("""{"then":[{"put":{"key":"a","value":"?"}}]}""", "not base64")]
    [InlineData("""{"then":[{"put":{"key":"a%","value":""}}]}""", "%25")]
    [InlineData("""{"then":[{"put":{"key":"a","value":"","contentType":"\ud800"}}]}""", "not JSON")]
    [InlineData("""{"\udc00":[]}""", "not JSON")]
    [InlineData("""{"then":[{"delete":{"key":"a"},"put":{"key":"b","value":""}}]}""", "exactly one of put, delete")]
    [InlineData("""{"then":[{"delete":{"key":"a"}},{"delete":{"key":"a"}}]}""", "twice")]
    public async Task Transaction_SaysWhereItIsWrong(string json, string part) =>
        Assert.Contains(part, (await _ostore.RunAsync(Encoding.UTF8.GetBytes(json), default, "txn", "-")).Ends(ExitCode.Usage).Errors);

    [Fact]
    public async Task KeysOfSeveralBuckets_ChangeTogether()
    {
        string[] pay = ["txn", "--if-absent", "p3/alice", "--if-absent", "p3/bob", "--put", "p3/alice=90", "--put", "p3/bob=30", "--put", "p3/carol=1"];
        Assert.Equal(["created p3/alice", "created p3/bob", "created p3/carol", "committed"], (await _ostore.RunAsync(pay)).Ends(ExitCode.Ok).Lines);
        (await _ostore.RunAsync("txn", "--if-value", "p3/alice=90", "--if-value", "p3/bob=31", "--put", "p3/alice=0", "--delete", "p3/carol"))
            .Ends(ExitCode.PreconditionFailed);
        Assert.Equal("90", (await _ostore.RunAsync("get", "p3/alice")).Ends(ExitCode.Ok).Output);
        (await _ostore.RunAsync("get", "p3/carol")).Ends(ExitCode.Ok);
    }
}
