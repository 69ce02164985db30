using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Tests;

/// <summary>The cache by itself and under its consumers. Times are hours on the store's clock, so the speed of the machine does not matter.</summary>
[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class CacheTests : StoreTest
{
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromHours(10) };

    private IDistributedCache Cache => field ??= Instance(Patient).GetRequiredService<IDistributedCache>();

    [Fact]
    public void Keys_OfAnyForm_StayDistinct()
    {
        string[] keys = ["", "a", "A", "a/../b", "b", "{x}", "\0", "%41", "\ud800", "\udc00", "\ufffd", "~", new('k', 5000), new string('k', 5000) + "x"];

        Assert.All(keys, (key, index) => Cache.Set(key, [(byte)index]));

        Assert.All(keys, (key, index) => Assert.Equal(index, Assert.Single(Cache.Get(key)!)));
        Assert.All(keys, Cache.Remove);
        Assert.All(keys, key => Assert.Null(Cache.Get(key)));
    }

    [Fact]
    public async Task Values_FromEmptyToTheLimit_AreKept_AndALargerOneIsRefused()
    {
        await Cache.SetAsync("empty", [], Sliding);
        await Cache.SetAsync("large", new byte[StoreLimits.DefaultMaxValueBytes], Sliding);

        var error = await Assert.ThrowsAsync<StoreException>(() => Cache.SetAsync("large", new byte[StoreLimits.DefaultMaxValueBytes + 1]));

        Assert.Equal(ErrorCode.ValueTooLarge, error.Code);
        Assert.Empty((await Cache.GetAsync("empty"))!);
        Assert.Equal(StoreLimits.DefaultMaxValueBytes, (await Cache.GetAsync("large"))!.Length);
    }

    [Fact]
    public async Task SlidingEntry_LivesAWholeWindowAfterEachRead_AndThenExpires()
    {
        await Cache.SetAsync("a", [1], Sliding);

        foreach (var hours in (double[])[0.9, 9.9, 1.1, 9.9, 9.9])
        {
            await Store.AdvanceClockAsync(TimeSpan.FromHours(hours));
            Assert.NotNull(await Cache.GetAsync("a"));
        }

        await Store.AdvanceClockAsync(TimeSpan.FromHours(9.9));
        await Cache.RefreshAsync("a");
        await Store.AdvanceClockAsync(TimeSpan.FromHours(9.9));
        Assert.NotNull(await Cache.GetAsync("a"));
        await Store.AdvanceClockAsync(TimeSpan.FromHours(11.1));
        await Cache.RefreshAsync("a");
        Assert.Null(await Cache.GetAsync("a"));
    }

    [Fact]
    public async Task SlidingEntry_IsWrittenAtMostTenTimesInAWindow()
    {
        await Cache.SetAsync("a", [1], Sliding);
        var first = Assert.Single(await ScanAsync("cache/a")).Revision;

        for (var read = 0; read < 40; read++)
        {
            await Store.AdvanceClockAsync(TimeSpan.FromMinutes(15));
            await Cache.GetAsync("a");
        }

        Assert.InRange(Assert.Single(await ScanAsync("cache/a")).Revision.Value - first.Value, 8ul, 10ul);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task AbsoluteExpiration_EndsAnEntry_ThatIsStillRead(bool slides, bool isRelative)
    {
        var (options, lifetime) = (new DistributedCacheEntryOptions { SlidingExpiration = slides ? Sliding.SlidingExpiration : null }, TimeSpan.FromHours(20));
        await Cache.SetAsync(
            "a", [1], isRelative ? options.SetAbsoluteExpiration(lifetime) : options.SetAbsoluteExpiration(Store.Clock.GetUtcNow() + lifetime));
        List<Revision> revisions = [];

        for (var read = 0; read < 3; read++)
        {
            await Store.AdvanceClockAsync(TimeSpan.FromHours(6.6));
            Assert.NotNull(await Cache.GetAsync("a"));
            revisions.Add(Assert.Single(await ScanAsync("cache/a")).Revision);
        }

        await Store.AdvanceClockAsync(TimeSpan.FromHours(0.3));
        Assert.Null(await Cache.GetAsync("a"));
        Assert.Equal(revisions[1], revisions[2]);
    }

    [Fact]
    public async Task ExtremeExpirations_AreAccepted_AndPastOnesAreRefused()
    {
        await Cache.SetAsync("a", [1], new() { AbsoluteExpiration = DateTimeOffset.MaxValue, SlidingExpiration = TimeSpan.MaxValue });
        await Cache.SetAsync("b", [1], new() { AbsoluteExpirationRelativeToNow = TimeSpan.MaxValue });
        await Cache.SetAsync("c", [1], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromTicks(1), SlidingExpiration = TimeSpan.FromTicks(1) });

        Assert.NotNull(await Cache.GetAsync("a"));
        Assert.NotNull(await Cache.GetAsync("b"));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Cache.SetAsync("a", [2], new() { AbsoluteExpiration = DateTimeOffset.MinValue }));
    }

    [Theory]
    [InlineData("newer")]
    [InlineData(null)]
    public async Task Renewal_DoesNotUndoAChange_ThatCameAfterItsRead(string? replacement)
    {
        await Cache.SetStringAsync("a", "older", Sliding);
        await Store.AdvanceClockAsync(TimeSpan.FromHours(5));
        var racing = new FaultyStore(Client)
        {
            OnCommit = async (_, _) =>
            {
                await (replacement is null ? Cache.RemoveAsync("a") : Cache.SetStringAsync("a", replacement, Sliding));
                return null;
            },
        };

        Assert.Equal("older", await CacheOn(racing).GetStringAsync("a"));

        Assert.Equal(replacement, await Cache.GetStringAsync("a"));
    }

    [Fact]
    public async Task UnknownOutcome_FailsEveryWrite_ButNotTheReadThatRenews()
    {
        await Cache.SetStringAsync("a", "value", Sliding);
        await Store.AdvanceClockAsync(TimeSpan.FromHours(5));
        var cache = CacheOn(new FaultyStore(Client) { OnCommit = (_, _) => throw new OutcomeUnknownException(RequestId.ForKey("id")) });

        Assert.Equal("value", await cache.GetStringAsync("a"));
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => cache.RefreshAsync("a"));
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => cache.SetStringAsync("a", "other"));
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => cache.RemoveAsync("a"));
    }

    [Fact]
    public async Task HybridCache_SharesEntriesAndTagsBetweenInstances()
    {
        await Hybrid().SetAsync("price", 7, tags: ["prices"]);

        Assert.Equal(7, await Hybrid().GetOrCreateAsync("price", _ => ValueTask.FromResult(8), tags: ["prices"]));
        await Hybrid().RemoveByTagAsync("prices");
        Assert.Equal(9, await Hybrid().GetOrCreateAsync("price", _ => ValueTask.FromResult(9), tags: ["prices"]));

        HybridCache Hybrid() => Services(Patient, services => services.AddOrleansStoreCache().AddHybridCache()).GetRequiredService<HybridCache>();
    }

    [Fact]
    public async Task Session_IsSharedBetweenInstances_AndEndsWhenItIsIdle()
    {
        var first = Session(Patient);
        first.Set("user", [7]);
        await first.CommitAsync();

        await Store.AdvanceClockAsync(TimeSpan.FromHours(9));
        await Session(Patient).CommitAsync();
        await Store.AdvanceClockAsync(TimeSpan.FromHours(9));

        Assert.Equal(["user"], Session(Patient).Keys);
        await Store.AdvanceClockAsync(TimeSpan.FromHours(12));
        Assert.Empty(Session(Patient).Keys);
    }

    [Fact]
    public async Task UnreachableStore_IsAnError_AndNotAMiss()
    {
        Store.Disconnect();

        await Assert.ThrowsAsync<StoreException>(() => Instance(Impatient).GetRequiredService<IDistributedCache>().GetAsync("a"));
        await Assert.ThrowsAsync<StoreException>(() => Session(Impatient).LoadAsync());
        Assert.False(Session(Impatient).IsAvailable);
    }

    [Fact]
    public async Task Options_SelectThePrefixAndTheKeyspace()
    {
        await CacheWith(options => options.KeyPrefix = "shop:").SetStringAsync("a", "1");

        Assert.Equal("1", await Client.GetTextAsync("shop:a"));
        var error = await Assert.ThrowsAsync<StoreException>(() => CacheWith(options => options.Keyspace = "missing").GetAsync("a"));
        Assert.Equal(ErrorCode.KeyspaceNotFound, error.Code);
        Assert.Throws<Microsoft.Extensions.Options.OptionsValidationException>(() => CacheWith(options => options.KeyPrefix = new string('p', 257)));

        IDistributedCache CacheWith(Action<StoreCacheOptions> configure) =>
            Services(Patient, services => services.AddOrleansStoreCache(configure)).GetRequiredService<IDistributedCache>();
    }

    private ServiceProvider Instance(string connectionString) =>
        Services(connectionString, services => services.AddDistributedMemoryCache().AddOrleansStoreCache());

    private IDistributedCache CacheOn(IStore store) =>
        Services(Patient, services => services.AddSingleton(store).AddOrleansStoreCache()).GetRequiredService<IDistributedCache>();

    private DistributedSession Session(string connectionString) => new(
        Instance(connectionString).GetRequiredService<IDistributedCache>(),
        "session",
        idleTimeout: TimeSpan.FromHours(10),
        ioTimeout: Timeout.InfiniteTimeSpan,
        tryEstablishSession: () => true,
        NullLoggerFactory.Instance,
        isNewSessionKey: false);
}
