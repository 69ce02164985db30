using System.Text;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Security;

[Trait("Category", "Integration")]
public sealed class TokenTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string TokenFile => Path.Combine(_folder.Path, "token");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("get", "a")]
    [InlineData("put", "a", "b")]
    [InlineData("scan")]
    [InlineData("watch", "a")]
    [InlineData("status")]
    [InlineData("datacenter", "ok-to-stop")]
    [InlineData("lease", "grant")]
    [InlineData("export", "-")]
    [InlineData("access", "status")]
    public async Task Refusals_HaveTheirOwnExitCodes_AndAdvice(params string[] arguments)
    {
        await using var server = new ScriptedServer(request =>
            request.Headers.ContainsKey("Authorization") ? ScriptedReply.Problem(403, "forbidden") : ScriptedReply.Problem(401, "unauthenticated"));

        var anonymous = await new Ostore(server.Address).RunAsync(arguments);
        var known = await new Ostore(server.Address) { Variables = { ["OSTORE_TOKEN"] = "secret" } }.RunAsync(arguments);

        Assert.Contains("OSTORE_TOKEN", anonymous.Ends(ExitCode.Unauthenticated).Errors);
        Assert.Contains("d of forbidden", known.Ends(ExitCode.Forbidden).Errors);
        Assert.DoesNotContain("secret", known.Errors);
    }

    [Fact]
    public async Task Options_OverrideVariables_AndTwoVariablesConflict()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("v"));
        var ostore = new Ostore(server.Address) { Variables = { ["OSTORE_TOKEN"] = "variable", ["OSTORE_TOKEN_FILE"] = "missing", ["OSTORE_CA"] = "missing" } };

        (await ostore.RunAsync("get", "a", "--token", "option")).Ends(ExitCode.Ok);
        (await ostore.RunAsync("get", "a", "--user", "a:b")).Ends(ExitCode.Ok);

        Assert.Equal(["Bearer option", "Basic YTpi"], server.Requests.Select(request => request.Headers["Authorization"]));
        Assert.Contains("OSTORE_TOKEN and OSTORE_TOKEN_FILE both", (await ostore.RunAsync("get", "a")).Ends(ExitCode.Usage).Errors);
    }

    [Fact]
    public async Task TokenFile_IsReadAgainAfterARefusal_InAnyEncoding()
    {
        await File.WriteAllTextAsync(TokenFile, "old\r\n", Encoding.Unicode);
        await using var server = new ScriptedServer(request =>
        {
            File.WriteAllText(TokenFile, " new\n\n", Encoding.UTF8);
            return request.Number == 0 ? ScriptedReply.Problem(401, "unauthenticated") : ScriptedReply.Value("v");
        });

        (await new Ostore(server.Address).RunAsync("get", "a", "--token-file", TokenFile)).Ends(ExitCode.Ok);

        Assert.Equal(["Bearer old", "Bearer new"], server.Requests.Select(request => request.Headers["Authorization"]));
    }

    [Fact]
    public async Task RootToken_WritesOnlyItsHash_AndReplacesOnlyAHash()
    {
        var (ostore, file) = (new Ostore(new Uri("http://127.0.0.1:1")), Path.Combine(_folder.Path, "data", "root-token"));
        await File.WriteAllTextAsync(TokenFile, "something else");

        var first = Assert.Single((await ostore.RunAsync("access", "root-token", file)).Ends(ExitCode.Ok).Lines);
        var second = Assert.Single((await ostore.RunAsync("access", "root-token", file)).Ends(ExitCode.Ok).Lines);
        (await ostore.RunAsync("access", "root-token", TokenFile)).Ends(ExitCode.PreconditionFailed);

        Assert.NotEqual(first, second);
        var hash = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(Encoding.ASCII.GetBytes(second)));
        Assert.Equal(($"sha256:{hash}\n", "something else"), (await File.ReadAllTextAsync(file), await File.ReadAllTextAsync(TokenFile)));
        Assert.Equal([file], Directory.GetFiles(Path.GetDirectoryName(file)!));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Contains("hash that the server reads", (await ostore.RunAsync("get", "a", "--token-file", file)).Ends(ExitCode.Usage).Errors);
        Assert.DoesNotContain(second, (await ostore.RunAsync("get", "a", "--token-file", second)).Ends(ExitCode.Usage).Errors);
    }

    [Theory]
    [InlineData(true, "read", "app/1")]
    [InlineData(true, "write", "app/")]
    [InlineData(false, "write", "app")]
    [InlineData(false, "lock", "app/1")]
    [InlineData(false, "write", "app/1", "-k", "other")]
    [InlineData(true, "lock", "job", "-n", "team", "-k", "other")]
    [InlineData(true, "monitor")]
    [InlineData(false, "admin")]
    public async Task Can_FollowsTheRules(bool isAllowed, params string[] arguments)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Of(200, """
            {"user":"u","mode":"on","roles":["r"],"rights":["operate"],
             "rules":[{"rights":["write"],"keyspace":"default","prefix":"app/"},{"rights":["lock"],"keyspace":"*","prefix":"~team/"}]}
            """));

        (await new Ostore(server.Address).RunAsync(["access", "can", .. arguments])).Ends(isAllowed ? ExitCode.Ok : ExitCode.Forbidden);
    }
}
