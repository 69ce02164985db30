using System.Security.Claims;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>Watches and reads of the past while two buckets become four or eight.</summary>
[Trait("Category", "Simulation")]
public sealed class SplitWatchTests : IDisposable
{
    private const string Name = "orders";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(static number => $"{{k{number}}}")];

    private readonly VirtualCluster _store = new(new() { Seed = 45, BucketCount = 1 });
    private readonly List<(string Key, Revision Revision)> _written = [];

    public SplitWatchTests() => Put(_store, 1, new KeyspaceWish(Name) { Buckets = 2 });

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Watches_DeliverEveryChangeOnce_AndResumeFromEveryToken(bool isAtAWitness)
    {
        if (isAtAWitness)
        {
            Delete(_store, 1, Name);
            Put(_store, 1, new KeyspaceWish(Name) { Buckets = 2, Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        }

        WatchRequest[] requests = [Everything, .. Keys[..3].Select(WatchRequest.ForKey), .. Keys[3..6].Select(WatchRequest.ForPrefix)];
        var watchers = Array.ConvertAll(requests, request => Watch(_store, request, 3, Name));
        WriteAll();
        for (Order(8); _store[1].Splits.Describe(Name).Buckets < 8; _store.World.RunFor(TimeSpan.FromMilliseconds(300)))
        {
            Assert.InRange(_written.Count, 0, 1000);
            WriteAll();
        }

        WriteAll();

        foreach (var (request, watcher) in requests.Zip(watchers))
        {
            AssertDelivers(watcher, _written);
            foreach (var (place, each) in watcher.Events.Index().ToList())
            {
                var rest = _written.Except(ChangesOf(watcher.Events.Take(place + 1))).ToList();
                AssertDelivers(Watch(_store, request with { From = each.Token }, 2, Name), rest);
                if (request == Everything)
                {
                    AssertDelivers(Watch(_store, WatchRequest.ForKey(Keys[place % 11]) with { From = each.Token }, 1, Name), rest);
                }
            }
        }

        Assert.Contains(watchers[1..], static watcher => watcher.Changes.Last().Bucket.Number >= 4);
    }

    // The parent has more changes than one answer holds, so a child that was added early would overtake them.
    [Fact]
    public void Watch_AddsTheChildAfterTheSplitEvent()
    {
        var token = TakeToken();
        for (var round = 0; round < 4; round++)
        {
            WriteAll(new string('v', 16 * 1024));
        }

        Split(4);
        WriteAll();

        AssertDelivers(Watch(_store, Everything with { From = token }, 3, Name), _written);
    }

    // Each parent is far past its splits when the watch learns of them.
    [Fact]
    public void Watch_StartsTheChildAtTheSplit()
    {
        var token = TakeToken();
        Split(4);
        WriteAll();
        Split(8);
        WriteAll();
        _store.Restart(3);

        AssertDelivers(Watch(_store, Everything with { From = token }, 3, Name), _written);
    }

    [Fact]
    public void NewWatch_SkipsTheInheritedHistory_UnlessItNamesARevision()
    {
        var future = Array.ConvertAll(Keys, key => Watch(_store, WatchRequest.ForKey(key) with { FromRevision = new Revision(12) }, 2, Name));
        WriteAll();
        Split(8);
        var fresh = Watch(_store, Everything, 3, Name);
        for (var round = 0; round < 8; round++)
        {
            WriteAll();
        }

        AssertDelivers(fresh, _written.Skip(Keys.Length));
        Assert.All(future, watcher => AssertDelivers(watcher, _written.Where(static each => each.Revision.Value >= 12)));
        Assert.All(Keys, key => AssertDelivers(Watch(_store, WatchRequest.ForKey(key) with { FromRevision = new Revision(1) }, 1, Name), _written));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void InitialList_ContinuesInBothHalves(int eventsBeforeSplit)
    {
        WriteAll(new string('v', 100 * 1024));
        var (events, isSplit) = (new List<WatchEvent>(), new TaskCompletionSource());
        var watching = _store.Begin(3, async () =>
        {
            var keyspace = await _store[3].Store.OpenKeyspaceAsync(Name, CancellationToken.None);
            await foreach (var next in keyspace.WatchAsync(Everything with { Initial = true }, new ClaimsPrincipal(), CancellationToken.None))
            {
                events.Add(next);
                await (events.Count == eventsBeforeSplit ? isSplit.Task : Task.CompletedTask);
            }

            return true;
        });
        RunUntil(_store, () => events.Count == eventsBeforeSplit);

        WriteAll();
        Split(8);
        WriteAll();
        isSplit.SetResult();
        RunUntil(_store, () => watching.IsCompleted || events.Exists(static each => each.Kind == WatchEventKind.Listed));
        Assert.Equal(Keys.Length, ChangesOf(events).DistinctBy(static each => each.Key).Count());
        WriteAll();
        RunUntil(_store, () => !_written.TakeLast(Keys.Length).Except(ChangesOf(events)).Any());

        Assert.All(
            ChangesOf(events).GroupBy(static each => each.Key),
            seen => Assert.Equal(_written.Where(each => each.Key == seen.Key && each.Revision >= seen.First().Revision), seen));
    }

    [Fact]
    public void ReadOfThePast_FiltersTheInheritedHistoryByHash()
    {
        var watcher = Watch(_store, Everything, 3, Name);
        WriteAll();
        AssertDelivers(watcher, _written);
        var time = watcher.Events.Max(static each => each.Changes?.Time)!.Value;
        _store.World.RunFor(TimeSpan.FromSeconds(2));
        Array.ForEach(Keys, key => Commit(_store, 1, Name, new Transaction([], [Operation.Delete(StoreKey.FromText(key))])));

        Split(8);

        foreach (var moment in new[] { ReadMoment.At(time), ReadMoment.DeletedSince(time) })
        {
            var scan = new ScanRequest(NamespaceId.Default).WithMoment(moment);
            var page = In(_store, 2, Name, (store, context) => store.ScanAsync(scan, context, CancellationToken.None));
            Assert.Equal(ByKey(_written), page.Records.Select(static record => (record.Key.GetText(), record.ModifyRevision)));
        }
    }

    [Fact]
    public void SlowWatch_MissesNothing_WhenItsBucketPassesTheInheritedHistoryOn()
    {
        var key = Enumerable.Range(0, 100).Select(static number => $"{{k{number}}}")
            .First(static each => new HashRange(Number: 6, FoundingBits: 1, Splits: 2).Contains(NamespaceId.Default, StoreKey.FromText(each).Bytes.Span));
        var request = WatchRequest.ForKey(key) with { From = TakeToken() };
        _written.Add((key, Write(_store, 1, Name, key, "v").Revision));
        Split(4);
        var keyspace = _store.Run(3, (store, _) => store.OpenKeyspaceAsync(Name, CancellationToken.None));
        var events = keyspace.WatchAsync(request, new ClaimsPrincipal(), CancellationToken.None).GetAsyncEnumerator();
        _store.Run(3, (_, _) => events.MoveNextAsync());

        Split(8);
        _store.Run(3, (_, _) => events.MoveNextAsync());
        Assert.Equal(WatchEventKind.Unavailable, events.Current.Kind);
        AssertDelivers(Watch(_store, request with { From = events.Current.Token }, 3, Name), _written);
    }

    [Fact]
    public void ReadOfThePast_ReachesAsFarInTheChildren_AfterACompaction()
    {
        WriteAll();
        _store.World.RunFor(StoreLimits.MaxHistoryAge + TimeSpan.FromSeconds(5));
        var (expected, scan) = (ByKey(_written), new ScanRequest(NamespaceId.Default).WithMoment(ReadMoment.At(_store[1].Buckets.Wall)));
        _store.World.RunFor(TimeSpan.FromSeconds(2));
        WriteAll();
        Split(8);

        var page = In(_store, 2, Name, (store, context) => store.ScanAsync(scan, context, CancellationToken.None));
        Assert.Equal(expected, page.Records.Select(static record => (record.Key.GetText(), record.ModifyRevision)));
    }

    private static IEnumerable<(string Key, Revision Revision)> ChangesOf(IEnumerable<WatchEvent> events) =>
        events.SelectMany(static each => each.Changes?.Changes ?? []).Select(static change => (change.Key.GetText(), change.Revision));

    // The sort is stable, so it keeps the order of each key's changes.
    private static List<(string Key, Revision Revision)> ByKey(IEnumerable<(string Key, Revision Revision)> changes) =>
        [.. changes.OrderBy(static each => each.Key, StringComparer.Ordinal)];

    private void AssertDelivers(WatchingClient watcher, IEnumerable<(string Key, Revision Revision)> changes)
    {
        var expected = ByKey(changes.Where(each => watcher.Range.Contains(StoreKey.FromText(each.Key))));
        RunUntil(_store, () => !watcher.IsWatching || watcher.Changes.Count() >= expected.Count);
        Assert.True(watcher.IsWatching, $"{watcher.Failure} {string.Concat(watcher.Events.TakeLast(1))}");
        Assert.Equal(expected, ByKey(ChangesOf(watcher.Events)));
        watcher.Disconnect();
    }

    private string? TakeToken() => Watch(_store, Everything, 1, Name).Token;

    private void WriteAll(string value = "v") => _written.AddRange(Keys.Select(key => (key, Write(_store, 1, Name, key, value).Revision)));

    private void Order(int buckets) => _store.Run(1, () => _store[1].Splits.SplitAsync(Name, buckets, isDryRun: false, CancellationToken.None));

    private void Split(int buckets)
    {
        Order(buckets);
        _store.RunUntil(() => _store[1].Splits.Describe(Name).Buckets == buckets);
    }
}
