using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Verify;

/// <summary>
/// What <c>ostore verify</c> says of locks, leases and transactions over several buckets: of those that end, of those that do not, and where nobody can
/// tell.
/// </summary>
[Trait("Category", "Slow")]
public sealed class HolderVerifyTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private static readonly string[] Short = ["verify", "--duration", WorkloadClock.Duration, "--clients", "4", "--keys", "24", "--rate", "200", "--seed", "7"];

    [Fact]
    public async Task LocksAndLeasesThatEnd_Pass()
    {
        var result = await VerifyRealAsync(Lie.None, "--timeout", "30s");

        result.Ends(ExitCode.Ok);
        Assert.Contains("Locks were held", result.Output);
        Assert.Contains("transactions moved money", result.Output);
    }

    [Fact]
    public async Task HalfATransaction_IsFoundOut()
    {
        var result = await VerifyRealAsync(Lie.HalfATransaction, "--timeout", "30s");

        result.Ends(ExitCode.Failed);
        Assert.Contains("though money was only moved between them", result.Output);
        Assert.Contains("a lock, a lease or a transaction broke its guarantees", result.Output);
    }

    [Fact]
    public async Task LocksAndLeases_AreNotBlamed_WhereNothingIsWrittenAnyMore()
    {
        var result = await VerifyRealAsync(Lie.NoRoom, "--recovery", "2s", "--timeout", "1s");

        result.Ends(ExitCode.Failed);
        Assert.Contains("queries to check that locks can be acquired had no answer: DiskFull", result.Output);
        Assert.Contains("did not fully recover", result.Output);
    }

    [Fact]
    public async Task LeasesOfTheDead_ThatDoNotEnd_AreFoundOut()
    {
        var result = await VerifyAsync(new LyingStore(Lie.EndlessLease, 1), "--recovery", "1s");

        result.Ends(ExitCode.Failed);
        Assert.Contains("does not expire, although its owner is dead", result.Output);
        Assert.Contains("a lock, a lease or a transaction broke its guarantees", result.Output);
    }

    private Task<CliResult> VerifyRealAsync(Lie lie, params string[] arguments) =>
        VerifyAsync(new LyingStore(lie, lie == Lie.HalfATransaction ? 10 : 200, real: real.Store), arguments);

    private static async Task<CliResult> VerifyAsync(LyingStore store, params string[] arguments)
    {
        await using var web = await LyingStore.ServeAsync(store);
        return await new Ostore { Time = new WorkloadClock(store) }.RunAsync([.. Short, .. arguments, "--endpoints", web.Urls.First()]);
    }
}
