using System.Text;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>A command does everything that it was given, or says what it left out.</summary>
[Trait("Category", "Integration")]
public sealed class IgnoredInputTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Theory]
    [InlineData("--revision has no effect", "get --prefix a --revision 3")]
    [InlineData("only one of them", "get a --eventual --max-stale 1s")]
    [InlineData("only be used with --consistency bounded", "scan --consistency linearizable --max-stale 1s")]
    [InlineData("--count has no effect", "status --count 2")]
    [InlineData("--interval has no effect", "status --interval 2s")]
    [InlineData("--ratio has no effect", "bench put --ratio 0.9")]
    [InlineData("--driver wire cannot", "bench put --driver wire --user a:b")]
    [InlineData("verify cannot send", "verify --endpoints http://127.0.0.1:1 --user a:b")]
    [InlineData("--value has no effect", "elect a --listen --value me")]
    [InlineData("--ttl has no effect", "elect a --listen --ttl 5s")]
    [InlineData("not only a namespace", "keyspace delete a --namespace b")]
    [InlineData("but --keyspace names b", "keyspace delete a --keyspace b")]
    [InlineData("the prefix '~acme/'", "restore 1 --keyspace shop --namespace acme --replace")]
    [InlineData("right for the whole store", "access grant a --right admin --namespace b")]
    [InlineData("--user has no effect", "get a --user a:b --header Authorization:x")]
    [InlineData("Did you mean --if-absent?", "put --if-absnet a")]
    [InlineData("'-n' follows 'head'", "lock a head -n 5 file")]
    [InlineData("'--' follows 'git'", "lock a git checkout -- file")]
    [InlineData("--ttl", "put a b --ttl 1s --ttl 2s")]
    [InlineData("'c'", "put a b c")]
    [InlineData("put was not run", "--version put a b")]
    [InlineData("no command or option 'nonsense'", "help nonsense")]
    public async Task Command_IsRefused_IfItWouldIgnoreSomething(string message, string line)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));

        Assert.Contains(message, (await new Ostore(server.Address).RunAsync(line.Split(' '))).Ends(ExitCode.Usage).Errors);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("datacenter list --keyspace other", "--keyspace")]
    [InlineData("upgrade status -n other", "--namespace")]
    [InlineData("status -n other", "--namespace")]
    public async Task StoreWideCommand_NamesTheGlobalOptionThatItDoesNotUse(string line, string option) =>
        Assert.Contains($"{option} does not apply", (await _ostore.RunAsync(line.Split(' '))).Ends(ExitCode.Ok).Errors);

    [Fact]
    public async Task Value_MayLookLikeAnOption_AfterTwoHyphens()
    {
        var key = TestKeys.Unique();
        (await _ostore.RunAsync("put", "--timeout", "60s", "--", key, "--if-absnet")).Ends(ExitCode.Ok);
        Assert.Equal("--if-absnet", (await _ostore.RunAsync("get", key)).Output);
    }

    [Fact]
    public async Task RepeatedHeader_IsSentWithAllItsValues()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("x"));
        (await new Ostore(server.Address).RunAsync("get", "a", "--header", "X-Group: a", "--header", "x-group: b")).Ends(ExitCode.Ok);
        Assert.Equal("a, b", server.Requests[0].Headers["X-Group"]);
    }

    [Fact]
    public async Task Transaction_SaysThatAGetIsIncomplete()
    {
        var prefix = $"%7B{TestKeys.Unique()}%7D";
        (await _ostore.RunAsync("txn", "--put", $"{prefix}1=a", "--put", $"{prefix}2=b")).Ends(ExitCode.Ok);
        var transaction = Encoding.UTF8.GetBytes($$$"""{"then":[{"get":{"prefix":"{{{prefix}}}","limit":1}}]}""");

        var result = (await _ostore.RunAsync(transaction, CancellationToken.None, "txn", "-", "--output", "json")).Ends(ExitCode.Ok);

        Assert.True(result.Json.GetProperty("operations")[0].GetProperty("more").GetBoolean());
        Assert.Contains("stopped after 1 records", result.Errors);
    }

    [Fact]
    public async Task StatusWatch_ListsBuckets_AlsoWithoutATerminal()
    {
        var result = (await _ostore.RunAsync("status", "--watch", "--count", "1", "--buckets")).Ends(ExitCode.Ok);
        Assert.True(result.Lines.Length > (await _ostore.RunAsync("status")).Lines.Length + 1, result.Output);
    }
}
