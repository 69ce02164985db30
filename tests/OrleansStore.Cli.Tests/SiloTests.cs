using System.Text.Json;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore silo</c> against a real store, and against scripted silos for the states that take time to reach.</summary>
[Trait("Category", "Integration")]
public sealed class SiloTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private static readonly SiloTopologyEntry Founder = new(1, "dc1", "dc1", "active", true, 5, 1, 0, 1000, 9000, 8000, 0, 0);
    private static readonly SiloTopologyEntry Leaving = Founder with { Name = "dc1-2", State = "draining", MovesLeft = 3, WaitsFor = "dc1 is full." };
    private static readonly ScriptedReply Both = Reply(new SiloTopologyAnswer([Founder, Leaving]));

    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task FoundingSilos_AreListed_AndEachCanBeChecked()
    {
        var silos = (await _ostore.RunAsync("silo", "list", "-o", "json")).Ends(ExitCode.Ok).Json.GetProperty("silos").EnumerateArray();

        Assert.Equal(["dc1", "dc2", "dc3"], silos.Select(static silo => silo.GetProperty("name").GetString()));
        await Until.TrueAsync("dc3 may be stopped", async () =>
            (await _ostore.RunAsync("silo", "ok-to-stop", "dc3")).Output.StartsWith("dc3 may be stopped", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("drain dc2", (int)ExitCode.Failed)]
    [InlineData("remove dc2 --wait 1h", (int)ExitCode.Failed)]
    [InlineData("remove dc9", (int)ExitCode.NotFound)]
    [InlineData("lost a/b?c", (int)ExitCode.NotFound)]
    [InlineData("ok-to-stop dc9", (int)ExitCode.NotFound)]
    [InlineData("drain ..", (int)ExitCode.Usage)]
    public async Task OnlySiloOrWrongName_IsRefused(string line, int exit) => (await _ostore.RunAsync(["silo", .. line.Split(' ')])).Ends((ExitCode)exit);

    [Fact]
    public async Task DryRun_IsSentAsOne_AndShowsWhyAMoveWaits()
    {
        await using var server = ScriptedServer.Answering(Both);

        var result = (await new Ostore(server.Address).RunAsync("silo", "drain", "dc1-2", "--dry-run")).Ends(ExitCode.Ok);

        Assert.Equal("/v1/silos/dc1-2/drain?dry-run=true", server.Requests[0].Target);
        Assert.Contains("dc1-2: dc1 is full.", result.Lines);
    }

    [Fact]
    public async Task Remove_ShowsProgress_AndSucceedsIfAnEarlierAttemptRemovedTheSilo()
    {
        var attempts = 0;
        await using var server = new ScriptedServer(request => request.Target != "/v1/silos/dc1-2/remove" ? Both
            : ++attempts == 1 ? Unsafe("Replicas are still moving.")
            : ScriptedReply.Of(404, """{"code":"not-found","detail":"no such silo"}"""));

        var result = (await new Ostore(server.Address).RunAsync("silo", "remove", "dc1-2", "--wait", "1h")).Ends(ExitCode.Ok);

        Assert.Contains("3 replicas still have to leave dc1-2. dc1 is full.", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Remove_FindsAnotherSilo_WhenTheOnlyEndpointIsTheSiloItself()
    {
        await using var other = new ScriptedServer(static request =>
            request.Target == "/v1/endpoints" ? Reply(new EndpointsAnswer("s", "dc1", [], "dc1")) : Reply(new SiloTopologyAnswer([Founder])));
        await using var leaving = new ScriptedServer(request => request.Target switch
        {
            "/v1/endpoints" => Reply(new EndpointsAnswer("s", "dc1", [new("dc1", $"{other.Address}", "dc1")], "dc1-2")),
            "/v1/silos/dc1-2/remove" => Unsafe("dc1-2 cannot remove itself."),
            _ => Both,
        });

        (await new Ostore(leaving.Address) { Time = new SteppedTime() }.RunAsync("silo", "remove", "dc1-2")).Ends(ExitCode.Ok);

        Assert.Contains(other.Requests, static request => request.Target == "/v1/silos/dc1-2/remove");
    }

    [Fact]
    public async Task Datacenter_MustNotStop_WhenASiloOtherThanTheEndpointIsNeeded()
    {
        await using var server = new ScriptedServer(static request => request.Target switch
        {
            "/health/ok-to-stop" => Reply(new StopReport("dc1", 0, [], [], "dc1")),
            "/v1/silos/dc1/stop-advice" => Reply(new SiloStopAnswer("dc1", true, 0, [], [])),
            "/v1/silos/dc1-2/stop-advice" => Reply(new SiloStopAnswer("dc1-2", false, 1, [7], [new("down", "dc2-2", 1, "dc2-2 is down.")])),
            _ => Both,
        });

        var lines = (await new Ostore(server.Address).RunAsync("datacenter", "ok-to-stop")).Ends(ExitCode.Failed).Lines;

        Assert.Equal(["dc1 must not be stopped", "  dc1-2: dc2-2 is down.", "  1 buckets would lose their majority: 7"], lines);
    }

    [Theory]
    [InlineData("rotate", "not rotated: dc1-2.")]
    [InlineData("status", "not checked: dc1-2.")]
    public async Task Encryption_NamesTheSilosThatItLeftOut(string command, string expected)
    {
        await using var server = new ScriptedServer(static request =>
            request.Target == "/v1/topology/silos" ? Both : Reply(new EncryptionAnswer("dc1", EncryptionAnswer.Encrypted, [])));

        var result = (await new Ostore(server.Address).RunAsync("encryption", command)).Ends(ExitCode.Unavailable);

        Assert.Contains("silo dc1: encrypted", result.Lines);
        Assert.Contains(expected, result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--silos 2 --engine embedded", "--engine orleans")]
    [InlineData("--silos 2 --faults replace", "names replace")]
    public async Task Verify_RefusesWhatSeveralSilosCannotDo(string line, string expected)
    {
        var result = await new Ostore().RunAsync(["verify", "--silo", typeof(SiloTests).Assembly.Location, .. line.Split(' ')]);

        Assert.Contains(expected, result.Ends(ExitCode.Usage).Errors, StringComparison.Ordinal);
    }

    private static ScriptedReply Reply<T>(T body) => ScriptedReply.Of(200, JsonSerializer.Serialize(body, ContractJson.TypeOf<T>()));

    private static ScriptedReply Unsafe(string detail) => ScriptedReply.Of(409, $$"""{"code":"unsafe","detail":"{{detail}}"}""");
}
