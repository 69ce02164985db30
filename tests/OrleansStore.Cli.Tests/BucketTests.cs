using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore bucket</c>, through the client library and HTTP to a real store.</summary>
[Trait("Category", "Integration")]
public sealed class BucketTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Bucket_IsShown_Snapshotted_AndTransferred()
    {
        await RunAsync("keyspace create orders --buckets 1 --primary dc1");
        await RunAsync("put a 1 -k orders");

        var shown = await RunAsync("bucket show 0 -k orders");
        var snapshot = (await RunAsync("bucket snapshot 0 -k orders -o json")).Json;
        var transferred = (await RunAsync("bucket transfer 0 --to dc2 -k orders -o json")).Json;

        Assert.Contains("bucket    0 of keyspace orders", shown.Lines);
        Assert.Contains("members   dc1, dc2, dc3", shown.Lines);
        Assert.InRange(snapshot.GetProperty("snapshot").GetUInt64(), 1UL, snapshot.GetProperty("applied").GetUInt64());
        Assert.Equal("dc2", transferred.GetProperty("leader").GetString());
    }

    [Theory]
    [InlineData("bucket show 100000", 3, "Bucket 100000 does not exist")]
    [InlineData("bucket show 0 -k missing", 3, "missing")]
    [InlineData("bucket transfer 0", 2, "--to is missing")]
    [InlineData("bucket transfer 0 --to dc9", 2, "no datacenter 'dc9'")]
    public async Task InvalidRequest_IsExplained(string line, int exitCode, string text)
    {
        var result = (await _ostore.RunAsync([.. line.Split(' '), "--timeout", "30s"])).Ends((ExitCode)exitCode);

        Assert.Contains(text, result.Errors, StringComparison.Ordinal);
    }

    private async Task<CliResult> RunAsync(string line) => (await _ostore.RunAsync([.. line.Split(' '), "--timeout", "30s"])).Ends(ExitCode.Ok);
}
