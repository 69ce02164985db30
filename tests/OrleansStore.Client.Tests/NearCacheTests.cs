using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Client.Tests;

/// <summary>The near cache against a store whose answers and events the test orders.</summary>
[Trait("Category", "Unit")]
public sealed class NearCacheTests
{
    private static readonly StoreKey Key = StoreKey.FromText("a");

    private readonly FakeTimeProvider _time = new();
    private readonly OrderedStore _store = new();

    [Fact]
    public async Task LateAnswer_IsNotKept_WhenAChangeOvertakesIt()
    {
        await using var cache = await OpenAsync();
        _store.Gate = new TaskCompletionSource();
        var slow = cache.GetAsync(Key);
        _store.Value = "new";
        _store.Events.Writer.TryWrite(
            new WatchEvent(WatchEventKind.Change) { Changes = new(new Revision(2), WallTime.Zero, [new(RecordChangeKind.Put, Key, new Revision(2), null)]) });
        await Until.TrueAsync("the change is taken in", () => cache.Bytes == 0);
        _store.Gate.SetResult();

        Assert.Equal(("old", "new"), ((await slow)!.GetText(), (await cache.GetAsync(Key))!.GetText()));
    }

    [Fact]
    public async Task Misses_ShareOneRequest_AndOutliveTheCallerWhoSentIt()
    {
        await using var cache = await OpenAsync();
        using var impatient = new CancellationTokenSource();
        _store.Gate = new TaskCompletionSource();
        var (first, second) =
            (cache.GetAsync(Key, null, impatient.Token).AsTask(), cache.GetAsync(Key, ReadOptions.Eventual with { Timeout = CallOptions.MaxTimeout }).AsTask());
        Assert.Equal(1, _store.Reads);

        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        _store.Gate.SetResult();
        Assert.Equal("old", (await second)!.GetText());
    }

    [Theory]
    [InlineData(ReadConsistency.Linearizable, 0, "new")]
    [InlineData(ReadConsistency.Bounded, 4, "old")]
    [InlineData(ReadConsistency.Bounded, 6, "new")]
    [InlineData(ReadConsistency.Eventual, 59, "old")]
    [InlineData(ReadConsistency.Eventual, 61, "new")]
    public async Task Read_KeepsItsLevel_WhileTheWatchIsSilent(ReadConsistency consistency, int seconds, string expected)
    {
        await using var cache = await OpenAsync();
        await cache.GetAsync(Key);
        _store.Value = "new";
        _time.SetUtcNow(_time.Start.AddSeconds(seconds));

        Assert.Equal(expected, (await cache.GetAsync(Key, new ReadOptions { Consistency = consistency }))!.GetText());
    }

    [Fact]
    public async Task Cache_KeepsNothing_FromAMissedChangeToTheNextWatch()
    {
        await using var cache = await OpenAsync();
        await cache.GetAsync(Key);
        _store.Value = "new";
        _store.WatchGate = new TaskCompletionSource();
        _store.Events.Writer.TryWrite(new WatchEvent(WatchEventKind.Compacted));
        await Until.TrueAsync("the cache is empty", () => cache is { Bytes: 0, WatchFailure.Code: ErrorCode.Compacted });
        Assert.Equal(("new", 0), ((await cache.GetAsync(Key))!.GetText(), cache.Bytes));

        _store.WatchGate.SetResult();
        await Until.TrueAsync("it watches again", () =>
        {
            // The cache pauses before it opens the next watch.
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return cache.WatchFailure is null;
        });
        await cache.GetAsync(Key);
        Assert.NotEqual(0, cache.Bytes);
    }

    [Fact]
    public async Task Cache_StaysWithinItsBytes_AndKeepsWhatIsReadMost()
    {
        await using var cache = await OpenAsync(maxBytes: 5_000);
        for (var i = 0; i < 100; i++)
        {
            await cache.GetAsync(Key);
            _store.Value = new string('x', i % 2 == 0 ? 1_000 : 10_000);
            await cache.GetAsync($"a{i}");
            await cache.GetAsync("outside");
            Assert.InRange(cache.Bytes, 1, 5_000);
        }

        Assert.Equal((99, 201), (cache.Hits, cache.Misses));
    }

    [Fact]
    public async Task Read_IsAnsweredNearby_WhenNoLeaderIs()
    {
        await using var cache = await OpenAsync();
        _store.HasLeader = false;

        Assert.Equal(("old", 0), ((await cache.GetAsync(Key))!.GetText(), cache.Bytes));
        await Assert.ThrowsAsync<StoreException>(async () => await OpenAsync());
    }

    private ValueTask<NearCache> OpenAsync(long maxBytes = 1 << 20) =>
        NearCache.OpenAsync(_store, new NearCacheOptions { Prefix = "a", Time = _time, MaxBytes = maxBytes });

    private sealed class OrderedStore : IStore
    {
        public Channel<WatchEvent> Events { get; } = Channel.CreateUnbounded<WatchEvent>();

        public string Value { get; set; } = "old";

        public TaskCompletionSource? Gate { get; set; }

        public TaskCompletionSource? WatchGate { get; set; }

        public bool HasLeader { get; set; } = true;

        public int Reads { get; private set; }

        private static StoreException NoLeader => new(ErrorCode.Unavailable, "No leader.", isTransient: true);

        public async ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
        {
            Reads++;
            var item = new StoreItem(key, new Revision(1), Encoding.ASCII.GetBytes(Value), Value.Length, "");
            await (Gate?.Task ?? Task.CompletedTask).WaitAsync(cancellationToken);
            return HasLeader || options?.Consistency == ReadConsistency.Eventual ? item : throw NoLeader;
        }

        public async IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await (WatchGate?.Task ?? Task.CompletedTask).WaitAsync(cancellationToken);
            yield return HasLeader ? new WatchEvent(WatchEventKind.Open) : throw NoLeader;
            await foreach (var told in Events.Reader.ReadAllAsync(cancellationToken))
            {
                yield return told.Kind == WatchEventKind.Compacted ? throw new StoreException(ErrorCode.Compacted, "Missed.") : told;
            }
        }

        public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask<OutcomeResult> GetOutcomeAsync(StoreKey key, RequestId requestId, OutcomeOptions? options = null,
            CancellationToken cancellationToken = default) => throw new NotSupportedException();
    }
}
