using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>Commands that run under a lock.</summary>
[Trait("Category", "Integration")]
public sealed class LockTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly string _name = $"{{{TestKeys.Unique()}}}";
    private readonly Ostore _ostore = new(real.Addresses);

    [LinuxFact]
    public async Task Lock_EndsAsItsCommand()
    {
        (await LockAsync("sh", "-c", "exit 7")).Ends((ExitCode)7);
        (await LockAsync("true")).Ends(ExitCode.Ok);
        (await LockAsync("no-such-program")).Ends((ExitCode)127);
        (await LockAsync("sh", "-c", "kill -KILL $$")).Ends((ExitCode)137);
    }

    [LinuxFact]
    public async Task Lock_IsRefused_WhileOthersHoldIt()
    {
        using var store = real.Connect();
        await using var held = await store.AcquireLockAsync(_name);
        Assert.Contains("Another process holds the lock", (await LockAsync("true")).Ends(ExitCode.PreconditionFailed).Errors);
    }

    [LinuxFact]
    public async Task Command_HasTokenAndFence()
    {
        using var folder = new TestFolder();
        var file = Path.Combine(folder.Path, "environment");
        (await LockAsync("sh", "-c", $"echo $OSTORE_LOCK $OSTORE_FENCE > '{file}'")).Ends(ExitCode.Ok);
        var told = (await File.ReadAllTextAsync(file)).Split((char[])[' ', '\n']);
        Assert.True(LockToken.TryParse(told[0], out var token));
        Assert.Equal((_name, told[1]), (token.Name.GetText(), $"{token.Fence.Value}"));
    }

    // A holder whose lock was taken away learns of it with the next keep-alive.
    [LinuxFact]
    public async Task Command_IsEnded_WhenTheLockIsLost()
    {
        using var http = new HttpClient();
        using var folder = new TestFolder();
        var started = Path.Combine(folder.Path, "started");
        var running = _ostore.RunAsync("lock", _name, "--ttl", "1s", "--timeout", "60s", "--", "sh", "-c", $"touch '{started}'; exec sleep 600");

        // A lock that is taken away before the command starts is acquired again.
        await Until.TrueAsync("the command runs or its lock has expired", () => File.Exists(started) || running.IsCompleted);
        await Until.TrueAsync("the lock is released", async () =>
            (int)(await http.DeleteAsync(new Uri(real.Addresses[0], $"/v1/locks/{Uri.EscapeDataString(_name)}?force=true"))).StatusCode < 500);
        Assert.Contains("lock was lost", (await running).Ends(ExitCode.PreconditionFailed).Errors);
    }

    [LinuxFact]
    public async Task Elect_NeedsACommandOrToListen()
    {
        (await _ostore.RunAsync("elect", _name)).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("elect", _name, "--value", "me", "--timeout", "60s", "--", "sh", "-c", "exit 3")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task OptionBehindTheCommand_IsRefused_WithoutTwoDashes() =>
        Assert.Contains("could belong to the command", (await _ostore.RunAsync("lock", _name, "true", "--keyspace", "default")).Ends(ExitCode.Usage).Errors);

    private Task<CliResult> LockAsync(params string[] command) => _ostore.RunAsync(["lock", _name, "--wait", "0s", "--timeout", "60s", "--", .. command]);
}
