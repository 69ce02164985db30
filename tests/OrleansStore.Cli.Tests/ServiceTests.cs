using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Integration")]
public sealed class ServiceTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly string _name = $"s{Guid.NewGuid():N}";
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Instance_IsRegisteredListedTakenOutAndDeregistered()
    {
        (await _ostore.RunAsync("service", "register", _name, "[::1]:8080", "--tag", "blue\u001b[2J", "--meta", "v=1=2")).Ends(ExitCode.Ok);
        Assert.Matches($"{_name} +1 +0 +0 ", (await _ostore.RunAsync("service", "list")).Ends(ExitCode.Ok).Output);
        (await _ostore.RunAsync("service", "maintenance", _name, "[::1]:8080", "--reason", "new disk")).Ends(ExitCode.Ok);
        Assert.Matches(@"\[::1\]:8080 .* critical +blue\.\[2J +maintenance: new disk", (await _ostore.RunAsync("service", "list", _name)).Output);
        (await _ostore.RunAsync("service", "maintenance", _name, "[::1]:8080", "--end")).Ends(ExitCode.Ok);
        Assert.Contains("\"metadata\":{\"v\":\"1=2\"},\"checks\":[]", (await _ostore.RunAsync("service", "list", _name, "--output", "json")).Output);
        (await _ostore.RunAsync("service", "deregister", _name, "[::1]:8080")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("service", "deregister", _name, "[::1]:8080")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task RegistrationWithTtl_LastsUntilTheCommandIsStopped()
    {
        using var stop = new CancellationTokenSource();
        using var store = real.Connect();
        var running = _ostore.RunAsync([], stop.Token, "service", "register", _name, "127.0.0.1:80", "--id", "a", "--ttl", "1h");
        await Until.TrueAsync("it is registered", async () => (await store.Services.GetAsync(_name)).Instances is [{ Id: "a" }]);

        var watching = _ostore.RunAsync("service", "watch", _name, "--count", "1");
        for (var i = 0; !watching.IsCompleted; i++)
        {
            await store.Services.SendHeartbeatAsync(_name, "a", Client.ServiceHealth.Warning, $"round {i}");
        }

        Assert.Contains("ttl: round", (await watching).Ends(ExitCode.Ok).Output);
        await stop.CancelAsync();
        (await running).Ends(ExitCode.Ok);
        Assert.Empty((await store.Services.GetAsync(_name)).Instances);
    }

    [Theory]
    [InlineData("register", "a", "host")]
    [InlineData("register", "a", "host:0")]
    [InlineData("register", "a/b", "host:1")]
    [InlineData("register", ".", "host:1")]
    [InlineData("register", "a", "host:1", "--meta", "x")]
    [InlineData("register", "a", "host:1", "--interval", "5s")]
    [InlineData("register", "a", "host:1", "--deregister-after", "5s")]
    [InlineData("maintenance", "a", "1", "--end", "--reason", "x")]
    [InlineData("list", "--ttl", "5s")]
    public async Task Command_IsRefused_WhenItIsMalformed(params string[] arguments) =>
        (await _ostore.RunAsync(["service", .. arguments])).Ends(ExitCode.Usage);
}
