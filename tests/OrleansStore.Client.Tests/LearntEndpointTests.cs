namespace OrleansStore.Client.Tests;

/// <summary>A client that was given the address of one datacenter of a real store.</summary>
[Trait("Category", "Integration")]
public sealed class LearntEndpointTests : IAsyncLifetime, IDisposable
{
    private readonly ReplicatedStoreFixture _real = new();

    public async Task InitializeAsync()
    {
        await _real.InitializeAsync();
        await _real.AnnounceAsync();
    }

    public Task DisposeAsync() => _real.DisposeAsync();

    public void Dispose() => _real.Dispose();

    [Fact]
    public async Task Client_GoesOnElsewhere_WhenItsOnlyDatacenterStops_UnlessItWasAskedToStay()
    {
        using var store = Connect(learns: true);
        using var staying = Connect(learns: false);
        foreach (var each in (HttpStore[])[store, staying])
        {
            (await each.PutAsync("a", "1")).ThrowIfNotApplied();
        }

        await store.LearnAsync();
        await _real.StopAsync(0);

        Assert.Equal("1", await store.GetTextAsync("a"));
        (await store.PutAsync("a", "2")).ThrowIfNotApplied();
        Assert.True((await Assert.ThrowsAsync<StoreException>(
            async () => await staying.GetTextAsync("a", new ReadOptions { Timeout = TimeSpan.FromSeconds(1) }))).IsTransient);
    }

    private HttpStore Connect(bool learns) =>
        new(new StoreClientOptions { Endpoints = [_real.Addresses[0]], LearnsEndpoints = learns, Timeout = StoreFixture.RequestTimeout }, new PatientTime());

    /// <summary>Real time with long deadlines. Discovery would otherwise skip a datacenter that takes two seconds to respond.</summary>
    private sealed class PatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, state is CancellationTokenSource ? StoreFixture.RequestTimeout : dueTime, period);
    }
}
