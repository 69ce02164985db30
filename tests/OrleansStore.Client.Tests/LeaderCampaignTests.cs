namespace OrleansStore.Client.Tests;

[Trait("Category", "Integration")]
public sealed class LeaderCampaignTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly string _name = TestKeys.Unique();

    [Theory]
    [InlineData(ErrorCode.Unavailable, true)]
    [InlineData(ErrorCode.Throttled, true)]
    [InlineData(ErrorCode.OutcomeUnknown, false)]
    public async Task Work_RunsInANewTerm_AfterATemporaryStoreError(ErrorCode code, bool isTransient)
    {
        using var store = real.Connect();
        List<ulong> fences = [];

        await store.RunAsLeaderAsync(_name, (held, _) =>
        {
            fences.Add(held.FencingToken);
            return fences.Count == 1 ? throw new StoreException(code, "failed", isTransient) : Task.CompletedTask;
        });

        Assert.Equal(2, fences.Count);
        Assert.True(fences[1] > fences[0]);
    }

    [Fact]
    public async Task LastingError_IsPassedOn_AndReleasesTheLock()
    {
        using var store = real.Connect();
        var error = new StoreException(ErrorCode.ValueTooLarge, "failed");

        Assert.Same(error, await Assert.ThrowsAsync<StoreException>(() => store.RunAsLeaderAsync(_name, (_, _) => throw error)));
        Assert.Null(await store.FindLockAsync(_name));
    }

    [Fact]
    public async Task Work_StartsOnTheCallersTaskScheduler_InEveryTerm()
    {
        var scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

        var seen = await Task.Factory.StartNew(() => ObserveTermsAsync(() => TaskScheduler.Current), CancellationToken.None, default, scheduler).Unwrap();

        Assert.Equal([scheduler, scheduler, scheduler], seen);
    }

    [Fact]
    public async Task Work_StartsInTheCallersSynchronizationContext_InEveryTerm()
    {
        var context = new PoolContext();
        var campaign = new TaskCompletionSource<Task<List<SynchronizationContext?>>>(TaskCreationOptions.RunContinuationsAsynchronously);

        context.Post(_ => campaign.SetResult(ObserveTermsAsync(() => SynchronizationContext.Current)), null);

        Assert.Equal([context, context, context], await await campaign.Task);
    }

    [Fact]
    public async Task EachTerm_IsLogged()
    {
        var log = new LogRecorder<HttpStore>();

        await ObserveTermsAsync(() => 0, log);

        Assert.Matches("won.*failed temporarily.*won.*lost.*won.*gives up", string.Concat(log.Messages.Where(message => message.Contains(_name))));
    }

    // The first term ends with a transient error, and the second with a lost lock.
    private async Task<List<T>> ObserveTermsAsync<T>(Func<T> observe, LogRecorder<HttpStore>? log = null)
    {
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [.. real.Addresses], Timeout = TimeSpan.FromMinutes(1) }, logger: log);
        List<T> seen = [];
        await store.RunAsLeaderAsync(_name, async (held, _) =>
        {
            seen.Add(observe());
            if (seen.Count == 1)
            {
                throw new StoreException(ErrorCode.Unavailable, "failed", isTransient: true);
            }

            if (seen.Count == 2)
            {
                await ((ILockSource)store).ReleaseLockAsync(held.Token, timeout: null, CancellationToken.None);
                await held.Store.PutAsync(_name, "late", cancellationToken: CancellationToken.None);
            }
        });
        return seen;
    }

    private sealed class PoolContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => ThreadPool.QueueUserWorkItem(_ =>
        {
            SetSynchronizationContext(this);
            d(state);
        });
    }
}
