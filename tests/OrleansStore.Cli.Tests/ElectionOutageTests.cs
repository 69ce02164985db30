using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Integration")]
public sealed class ElectionOutageTests
{
    [Theory]
    [InlineData("--listen")]
    [InlineData("--", "true")]
    public async Task Elect_KeepsRetrying_AndReportsTheOutageOnce(params string[] arguments)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(503, "unavailable", ("Retry-After", "1")));
        using var stop = new CancellationTokenSource();

        var running = new Ostore(server.Address).RunAsync([], stop.Token, ["elect", "job", "--timeout", "20ms", .. arguments]);
        await Until.TrueAsync("the request was repeated", () => server.Requests.Count >= 3 || running.IsCompleted);
        await stop.CancelAsync();

        var errors = (await running).Ends(ExitCode.Failed).Errors.Split('\n');
        Assert.Single(errors, line => line.Contains("Retrying until it is back", StringComparison.Ordinal));
    }
}
