using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Integration")]
public sealed class LeaseTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly string _key = TestKeys.Unique();
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Lease_IsGrantedShownKeptAndRevoked()
    {
        var lease = (await _ostore.RunAsync("lease", "grant", "--ttl", "50s")).Ends(ExitCode.Ok).Output.Trim();
        (await _ostore.RunAsync("put", _key, "1", "--lease", lease)).Ends(ExitCode.Ok);
        Assert.Contains(_key, (await _ostore.RunAsync("lease", "show", lease)).Ends(ExitCode.Ok).Output);
        Assert.Contains("\"count\":1", (await _ostore.RunAsync("lease", "show", lease, "--output", "json")).Ends(ExitCode.Ok).Output);
        Assert.Contains($"{lease}  50s", (await _ostore.RunAsync("lease", "list")).Ends(ExitCode.Ok).Output);
        (await _ostore.RunAsync("lease", "keep-alive", lease, "--once")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("lease", "revoke", lease)).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("lease", "revoke", lease)).Ends(ExitCode.NotFound);
        (await _ostore.RunAsync("lease", "show", lease)).Ends(ExitCode.NotFound);
        (await _ostore.RunAsync("lease", "keep-alive", lease)).Ends(ExitCode.PreconditionFailed);
        using var store = real.Connect();
        await Until.TrueAsync("the record is gone", async () => await store.GetTextAsync(_key) is null);
    }

    [Theory]
    [InlineData("lease")]
    [InlineData("lease", "show")]
    [InlineData("lease", "list", "--ttl", "5s")]
    [InlineData("lease", "grant", "--once")]
    [InlineData("lease", "list", "5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f")]
    [InlineData("lease", "show", "x")]
    [InlineData("lease", "grant", "--ttl", "10ms")]
    [InlineData("lease", "grant", "5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f")]
    [InlineData("put", "a", "b", "--lease", "7")]
    public async Task Command_IsRefused_WhenItIsMalformed(params string[] arguments) => (await _ostore.RunAsync(arguments)).Ends(ExitCode.Usage);
}
