using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Integration")]
public sealed class KeyspaceSplitTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private const string Stuck = """{"keyspace":"a","buckets":4,"wantedBuckets":16,"splitBuckets":1,"maxBuckets":8,"waitsFor":"dc3 cannot be reached."}""";

    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Split_IsCheckedOrderedAndAwaited()
    {
        await RunAsync("create orders --buckets 2");
        Assert.Contains("would go from 2 to 8", await RunAsync("split orders --buckets 8 --dry-run"), StringComparison.Ordinal);
        Assert.Contains("exceed 2 GB, up to 32 buckets", await RunAsync("set orders --split-bytes 2GB --max-buckets 32"), StringComparison.Ordinal);
        Assert.Contains("split-bytes=2000000000 max-buckets=32", await RunAsync("list orders"), StringComparison.Ordinal);
        Assert.Contains("splitting is off", await RunAsync("set orders --split-bytes none"), StringComparison.Ordinal);
        Assert.Contains("orders has 4 buckets.", await RunAsync("split orders --buckets 4 --wait 5m"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("split default --buckets 6", "power of two")]
    [InlineData("split default --buckets 1", "cannot be merged")]
    [InlineData("split default --dry-run", "needs --buckets")]
    [InlineData("split missing --buckets 8", "no keyspace")]
    [InlineData("set default --split-bytes 1000", "at least 65536")]
    [InlineData("set default --max-buckets 100", "power of two")]
    [InlineData("create single --buckets 1 --split-bytes 1GiB", "has one bucket")]
    public async Task WrongRequest_IsRefusedWithItsReason(string line, string reason) =>
        Assert.Contains(reason, (await _ostore.RunAsync(["keyspace", .. line.Split(' '), "--timeout", "30s"])).Errors, StringComparison.Ordinal);

    [Fact]
    public async Task Wait_FailsWithTheObstacle_WhenTheTimeIsUp()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Of(200, Stuck));

        var result = (await new Ostore(server.Address).RunAsync("keyspace", "split", "a", "--wait", "0s")).Ends(ExitCode.Unavailable);

        Assert.Contains("has 5 of 16 buckets. dc3 cannot be reached.", result.Errors, StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(string line) => (await _ostore.RunAsync(["keyspace", .. line.Split(' '), "--timeout", "30s"])).Ends(ExitCode.Ok).Output;
}
