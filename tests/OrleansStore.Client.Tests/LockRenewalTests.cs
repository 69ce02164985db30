namespace OrleansStore.Client.Tests;

/// <summary>Keep-alives against a store whose clock the test moves.</summary>
[Trait("Category", "Integration")]
public sealed class LockRenewalTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private static readonly LockOptions Options = new() { TimeToLive = TimeSpan.FromHours(1) };

    [Fact]
    public async Task Lock_OutlivesItsTime_OnlyWhileItIsKeptAlive()
    {
        var clock = new SkippingClock();
        using var store = new HttpStore(new() { Endpoints = [.. real.Addresses], LearnsEndpoints = false, Timeout = StoreFixture.RequestTimeout }, clock);
        await using var held = await store.AcquireLockAsync("kept", Options);
        Assert.NotNull(await ((ILockSource)store).TakeLockAsync(StoreKey.FromText("abandoned"), Options, waits: false, timeout: null, default));

        for (var i = 0; i < 6; i++)
        {
            await Until.TrueAsync("the next keep-alive is scheduled", () => clock.ListTimers().Any(left => left.TotalMinutes is > 15 and <= 20));
            real.Clock.Advance(Options.TimeToLive / 3);
            clock.Advance(Options.TimeToLive / 3);
            await Until.TrueAsync("the lock is renewed", () => held.TimeLeft > Options.TimeToLive * 0.9);
        }

        await Until.TrueAsync("the abandoned lock has expired", async () => await store.FindLockAsync("abandoned") is null);
        Assert.Null(await store.TryAcquireLockAsync("kept"));
        Assert.False(held.HandleLostToken.IsCancellationRequested);
        await held.Store.PutAsync("a", "1").ThrowIfNotApplied();
    }
}
