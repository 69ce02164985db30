using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Discovery;
using OrleansStore.Discovery.Checks;
using OrleansStore.Discovery.Model;
using static OrleansStore.Http.Tests.Services.TestListener;

namespace OrleansStore.Http.Tests.Services;

/// <summary>Checks may call 127.0.0.1. Every address that a test names belongs to one of its own listeners.</summary>
[Trait("Category", "Integration")]
public sealed class ProbeTests(RegistryFixture fixture) : IClassFixture<RegistryFixture>
{
    private const string Allowed = "127.0.0.1";

    [Theory]
    [InlineData(200, "Passing")]
    [InlineData(204, "Passing")]
    [InlineData(429, "Warning")]
    [InlineData(500, "Critical")]
    public async Task HttpStatus_DecidesTheResult(int code, string expected)
    {
        await using var server = new TestListener(ResponseOf(code));

        Assert.Equal(expected, (await ProbeAsync(Check(server.Url))).Status.ToString());
    }

    [Fact]
    public async Task Request_HasTheMethodAndHeaders_AndTheOutputNoSecrets()
    {
        await using var server = new TestListener(ResponseOf(200, new string('x', 20_000)));
        var check = Check($"http://user:secret@{server.Endpoint}/up?key=secret") with { Method = "POST" };

        var (status, output) = await ProbeAsync(check with { Headers = check.Headers.Add("Host", ["orders.example"]) });

        Assert.Equal((CheckStatus.Passing, RegistryLimits.MaxOutputLength), (status, output.Length));
        Assert.DoesNotContain("secret", output);
        Assert.StartsWith("POST /up?key=secret HTTP/1.1\r\n", server.Request);
        Assert.Equal(["Host: orders.example"], server.Request.Split("\r\n").Where(static line => line.StartsWith("Host", StringComparison.Ordinal)));
        Assert.Contains("Authorization: Basic dXNlcjpzZWNyZXQ=", server.Request);
    }

    [Fact]
    public async Task SilentServer_IsCritical()
    {
        await using var server = new TestListener("");

        var (status, output) = await ProbeAsync(Check(server.Url) with { Timeout = TimeSpan.FromMilliseconds(50) });

        Assert.Equal((CheckStatus.Critical, $"HTTP GET {server.Url}: no answer within 50 ms"), (status, output));
    }

    [Fact]
    public async Task BodyThatIsMalformed_DoesNotChangeTheResult()
    {
        await using var server = new TestListener("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nnot a chunk\r\n");

        Assert.Equal(CheckStatus.Passing, (await ProbeAsync(Check(server.Url))).Status);
    }

    // This listens on 127.0.0.3, which no test of the default run may do.
    [LinuxFact, Trait("Category", "Slow")]
    public async Task Redirect_IsFollowed_OnlyIntoAllowedNetworks()
    {
        await using var inside = new TestListener(ResponseOf(200));
        await using var outside = new TestListener(ResponseOf(200), "127.0.0.3");
        await using var server = new TestListener(ResponseOf(302, headers: $"Location: {inside.Url}\r\n"));
        Assert.Equal(CheckStatus.Passing, (await ProbeAsync(Check(server.Url))).Status);
        Assert.Equal(CheckStatus.Critical, (await ProbeAsync(Check(server.Url) with { DisableRedirects = true })).Status);

        server.Response = ResponseOf(302, headers: $"Location: {outside.Url}\r\n");
        var (status, output) = await ProbeAsync(Check(server.Url));

        Assert.Equal((CheckStatus.Critical, 0), (status, outside.Connections));
        Assert.Contains("127.0.0.3 is not in a network that checks may call", output);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("[::ffff:127.0.0.1]")]
    [InlineData("localhost")]
    public async Task AddressOutsideTheNetworks_GetsNoConnection(string host)
    {
        await using var server = new TestListener(ResponseOf(200));
        var target = $"{host}:{server.Endpoint.Port}";

        HealthCheck[] checks = [Check($"http://{target}/"), Check(target) with { Kind = CheckKind.Tcp }, Check(target) with { Kind = CheckKind.Grpc }];
        foreach (var check in checks)
        {
            Assert.Contains("not in a network that checks may call", (await ProbeAsync(check, network: "127.0.0.2")).Output);
            Assert.Equal(0, server.Connections);
        }

        Assert.Equal(CheckStatus.Passing, (await ProbeAsync(Check($"http://{target}/"))).Status);
    }

    [Fact]
    public async Task Registration_IsRefused_WhenItsCheckCanNeverRun()
    {
        await using var server = new TestListener(ResponseOf(200));
        await using var elsewhere = new ServiceRegistry(
            fixture.Store, new() { CheckNetworks = [IPNetwork.Parse("127.0.0.2/32")] }, TimeProvider.System, NullLoggerFactory.Instance);

        var outside = await Assert.ThrowsAsync<StoreException>(
            () => elsewhere.RegisterAsync(new(new("node", Allowed)) { Checks = [Check(server.Url)] }, RegistryFixture.Context, default));
        var off = Assert.Throws<StoreException>(() => new AllowedNetworks([]).Validate(Check(server.Url)));

        Assert.All([outside, off], static refusal => Assert.Contains("--check-networks", refusal.Message));
    }

    [Fact]
    public void Result_IsWritten_AfterItsThreshold_AndANewOutputOnlySeldom()
    {
        var (results, check) = (new ProbeResults(), Check("") with { Status = CheckStatus.Passing, FailuresBeforeCritical = 2 });
        CheckStatus[] probes = [CheckStatus.Critical, CheckStatus.Passing, CheckStatus.Critical, CheckStatus.Critical, CheckStatus.Warning];

        Assert.Equal(
            [null, null, null, CheckStatus.Critical, CheckStatus.Warning], probes.Select(status => results.Add(check, status, "new", TimeSpan.Zero)).ToList());
        Assert.NotNull(results.Add(check, CheckStatus.Passing, "new", ProbeResults.OutputInterval));
        Assert.Null(results.Add(check, CheckStatus.Passing, check.Output, TimeSpan.MaxValue));
    }

    [Theory]
    [InlineData("Passing", "Passing Warning Warning Critical")]
    [InlineData("Critical", "Critical Critical Critical Critical")]
    public void Failures_FirstWarn_ButNeverImproveACheck(string initial, string expected)
    {
        var check = Check("") with { Status = Enum.Parse<CheckStatus>(initial), FailuresBeforeWarning = 2, FailuresBeforeCritical = 4 };
        var results = new ProbeResults();

        foreach (var status in expected.Split(' '))
        {
            check = check with { Status = results.Add(check, CheckStatus.Critical, "down", TimeSpan.MaxValue) ?? check.Status };
            Assert.Equal(status, check.Status.ToString());
        }
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Runner_WritesOnlyChanges_AndHoldsItsLockOnlyWhileThereAreChecks()
    {
        var name = RegistryFixture.UniqueName();
        await using var server = new TestListener(ResponseOf(200, "1"));
        await using var other = new TestListener("");
        await fixture.RegisterAsync(name, Check(server.Url), Check($"{other.Endpoint}") with { Id = "tcp", Kind = CheckKind.Tcp });
        var passing = await fixture.AwaitAsync(name, static entries => entries[0].Status == CheckStatus.Passing);

        server.Response = ResponseOf(200, "2");
        var seen = server.Connections;
        await Until.TrueAsync("the check is probed again", () => server.Connections >= seen + 2);

        Assert.Equal(passing.Index, (await fixture.GetAsync(name)).Index);
        server.Response = ResponseOf(503);
        await fixture.AwaitAsync(name, static entries => entries[0].Status == CheckStatus.Critical);
        Assert.Contains("_checks/secured", (await fixture.Host.GetAsync("/v1/keyspaces/consul/locks")).Text);

        foreach (var node in (await fixture.Registry.ListNodesAsync(wakeOnHealth: false, default, RegistryFixture.Context, default)).Value)
        {
            await fixture.Registry.DeregisterNodeAsync(node.Node.Name, RegistryFixture.Context, default);
        }

        await Until.TrueAsync("the lock is free", async () => (await fixture.Host.GetAsync("/v1/keyspaces/consul/locks")).Json["items"]!.AsArray().Count == 0);
    }

    private static HealthCheck Check(string target) =>
        new("http", CheckKind.Http) { Target = target, Interval = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromMinutes(1) };

    private static async Task<(CheckStatus Status, string Output)> ProbeAsync(HealthCheck check, string network = Allowed)
    {
        using var prober = new Prober(new AllowedNetworks([IPNetwork.Parse($"{network}/32")]), TimeProvider.System);
        return await prober.ProbeAsync(check, CancellationToken.None);
    }
}
