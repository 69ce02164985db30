using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>Policies, from the command line through the client library and HTTP to a real store. It is one of its own: its topology changes.</summary>
[Trait("Category", "Integration")]
public sealed class KeyspaceTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Policy_IsSetShownAndTakenBack()
    {
        const string policy = "synchronous=dc1,dc2 witness=dc3 acknowledge=all-sync reads=local default-ttl=90m "
            + "history=1d history-bytes=1572864 quota-bytes=2000000000 quota-requests=500";
        await RunAsync("datacenter set dc1 --region europe");
        Assert.Contains(
            (await RunAsync("datacenter set dc2 --region europe --weight 2")).Lines, line => line.StartsWith("dc2 (europe)", StringComparison.Ordinal));
        var created = await RunAsync(
            "keyspace create orders --buckets 2 --primary follow-callers --synchronous europe --witness dc3 --acknowledge all-sync --reads local "
                + "--default-ttl 1.5h --history 24h --history-bytes 1.5MiB --quota-bytes 2GB --quota-requests 500");
        Assert.Contains(created.Lines, line => line.EndsWith(policy, StringComparison.Ordinal) && line.Contains("follows callers", StringComparison.Ordinal));
        Assert.Contains((await RunAsync("status")).Lines, line => line.EndsWith(policy, StringComparison.Ordinal));

        var changed = (await RunAsync(
            "keyspace set orders --primary dc1 --witness none --asynchronous dc3 --acknowledge quorum --reads leader "
                + "--default-ttl none --history none --history-bytes none --quota-bytes none -o json")).Json;
        Assert.Equal(["name", "id", "buckets", "primary", "state", "synchronous", "asynchronous", "quotaRequests"],
            changed.EnumerateObject().Select(static member => member.Name));
        await RunAsync("keyspace delete orders --force");
    }

    [Fact]
    public async Task Quota_RefusesPuts_AndLeavesLocksAndDeletes()
    {
        await RunAsync("keyspace create small --buckets 1 --quota-bytes 10");
        var both = """{"then":[{"put":{"key":"a","text":"1"}},{"put":{"key":"a","text":"2","keyspace":"small"}}]}"""u8.ToArray();
        (await _ostore.RunAsync(both, CancellationToken.None, "txn", "-", "--timeout", "30s")).Ends(ExitCode.Ok);
        Assert.Equal(["2"], (await RunAsync("get a -k small")).Lines);
        Assert.Equal(1, (await RunAsync("keyspace list small --usage -o json")).Json.GetProperty("records").GetInt32());

        await Until.TrueAsync("a put is refused", async () =>
            (await _ostore.RunAsync("put", TestKeys.Unique(), "1", "-k", "small")).Errors.Contains("--quota-bytes", StringComparison.Ordinal));
        using var store = real.Connect();
        await using var held = await store.InKeyspace("small").AcquireLockAsync("cleanup");
        (await held.Store.DeleteAsync("a")).ThrowIfNotApplied();
        await RunAsync("keyspace delete small");
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Verify_WorksInTheKeyspaceThatItIsGiven()
    {
        await RunAsync("keyspace create checked --buckets 1");
        await RunAsync($"verify -k checked --duration 2s --clients 3 --rate 50 --endpoints {string.Join(',', real.Addresses)}");

        using var store = real.Connect();
        Assert.True((await store.InKeyspace("checked").PutAsync("a", "1")).ThrowIfNotApplied().Revision.Value > 1);
        await Until.TrueAsync(
            "a datacenter may be stopped", () => store.IsOkToStopAsync(real.Addresses[2], new CallOptions { Timeout = TimeSpan.FromSeconds(30) }).AsTask());
    }

    [Theory]
    [InlineData("--witness dc3", "must also name its synchronous datacenters")]
    [InlineData("--synchronous dc1 --witness dc3", "at least two synchronous")]
    [InlineData("--synchronous dc1,dc2 --asynchronous dc2", "only one role")]
    [InlineData("--synchronous dc1,dc2 --witness dc3 --primary dc3", "one of the synchronous ones")]
    [InlineData("--synchronous dc1,dc9", "Choose from: dc1, dc2, dc3")]
    [InlineData("--synchronous ,", "comma-separated list of names")]
    [InlineData("--reads nearest", "leader or local")]
    [InlineData("--history 5s", "from 1m to 30d")]
    [InlineData("--history-bytes 1TiB", "The history of a bucket must have")]
    [InlineData("--quota-bytes 0", "a size")]
    [InlineData("--quota-bytes NaN", "a size")]
    public async Task Policy_IsRefusedWithItsReason(string options, string reason) =>
        Assert.Contains(reason, (await RunAsync($"keyspace create wrong {options}", ExitCode.Usage)).Errors, StringComparison.Ordinal);

    private async Task<CliResult> RunAsync(string command, ExitCode expected = ExitCode.Ok) =>
        (await _ostore.RunAsync([.. command.Split(' '), "--timeout", "30s"])).Ends(expected);
}
