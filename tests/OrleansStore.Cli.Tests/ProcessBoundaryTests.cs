using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>The tool and the server as processes with arguments that are not UTF-8, and with standard streams that are full or closed.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessBoundaryTests
{
    [LinuxFact]
    public async Task Tool_RefusesTextThatIsNotUtf8_ButAcceptsTheReplacementCharacter()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));
        await BashScript.RunAsync(
            """
            exits 2 ostore put a $'caf\xe9' 2> messages; grep 'Argument 3 is not valid UTF-8: its byte 4 is 0xE9' messages
            exits 2 ostore lock $'\xff' -- true
            OSTORE_USER=$'me:\xe9' exits 2 ostore get a 2> messages; grep OSTORE_USER messages
            OTHER=$'\xe9' ostore put a $'\xef\xbf\xbd'
            """,
            server.Address);
        Assert.Equal("\uFFFD", Assert.Single(server.Requests).Text);
    }

    [LinuxFact]
    public async Task Tool_Fails_OnlyIfItNeedsAStreamThatIsClosed()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("x"));
        await BashScript.RunAsync(
            """
            exits 1 ostore get a >&- 2> messages; grep 'Standard output is closed' messages
            [ "$(ostore get a 2>&-)" = x ]

            # The runtime does not start without standard input. In any case, a closed stream must not count as an empty value.
            if ostore put a - <&- 2> messages; then exit 1; fi; grep -E 'Failed to create CoreCLR|Standard input is closed' messages
            """,
            server.Address);
    }

    [FullDeviceFact]
    public Task Server_RefusesSettingsThatAreNotUtf8() => BashScript.RunAsync("""
        exits 2 dotnet "$SILO" --data $'caf\xe9' --version 2> messages; grep 'Argument 2 is not valid UTF-8' messages
        ORLEANSSTORE__DATA=$'caf\xe9' exits 2 dotnet "$SILO" --version 2> messages; grep ORLEANSSTORE__DATA messages
        OTHER=$'\xe9' dotnet "$SILO" --version
        exits 1 dotnet "$SILO" --version > /dev/full
        """);

    [FullDeviceFact]
    public async Task Server_ServesAndStopsWith0_WhenItsLogIsFullOrClosed()
    {
        foreach (var redirection in (string[])["> /dev/full 2>&1", ">&- 2>&-"])
        {
            var (http, peer) = (FreePorts.Take(3), FreePorts.Take(3));
            await BashScript.RunAsync(
                $"""
                dotnet "$SILO" --data data --buckets 2 --http-port {http} --peer-port {peer} {redirection} & server=$!
                trap 'kill -KILL $server || true' EXIT
                await 'gone $server || ostore put a 1 --timeout 60s'; kill -TERM $server; wait $server
                """,
                new Uri($"http://127.0.0.1:{http}"));
        }
    }
}
