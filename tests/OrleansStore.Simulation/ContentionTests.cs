using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using Xunit.Abstractions;

namespace OrleansStore.Simulation;

/// <summary>Callers in three distant datacenters compete for the same keys.</summary>
[Trait("Category", "Simulation")]
public sealed class ContentionTests(ITestOutputHelper output) : IDisposable
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(150);
    private static readonly StoreKey Hot = StoreKey.FromText("hot");

    private readonly VirtualCluster _store = new(new() { BucketCount = 64, Latency = RoundTrip / 2 }, starts: false);

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(20, 20_000, 12, 1.1, 8)]
    [InlineData(2, 50, 60, 3.5, 20)]
    [InlineData(2, 2, 60, 40, 60)]
    [InlineData(128, 20_000, 1, 20, 40)]
    public void ConflictingTransactions_WaitForEachOther_AndAllCommit(int width, int keys, int duration, double median, double slowest)
    {
        Start();
        var calls = Repeat(24, duration, async at =>
            Assert.Equal(WriteStatus.Applied, (await WriteAsync(at, new([], [.. Draw(width, keys).Select(Put)]))).Status));
        Assert.InRange(calls[calls.Count / 2], 1, median);
        Assert.InRange(calls[^1], 1, slowest);
    }

    [Fact]
    public void Transfers_KeepCommitting_WhenMostWaitersHaveOutdatedGuards()
    {
        Start();
        var commits = 0;
        Repeat(24, 60, async at =>
        {
            var keys = Draw(2, 4);
            var result = await WriteAsync(at, new([.. await Task.WhenAll(keys.Select(key => ReadGuardAsync(at, key)))], [.. keys.Select(Put)]));
            Assert.True(result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed, $"{result.Status}");
            commits += result.Status == WriteStatus.Applied ? 1 : 0;
        });
        output.WriteLine($"{commits} commits");
        Assert.InRange(commits, 12, 120);
    }

    [Theory]
    [InlineData(3, "put", 36)]
    [InlineData(24, "put", 36)]
    [InlineData(3, "ordered", 36)]
    [InlineData(3, "two buckets", 24)]
    public void UpdatesOfOneKey_SucceedInEveryDatacenter(int callers, string kind, int leastWins)
    {
        Start();
        var wins = new int[3];
        Repeat(callers, 120, async at =>
        {
            var guard = await ReadGuardAsync(at, Hot);
            var unchanged = StepCondition.ModifyRevision(Hot, CompareOperator.Equal, guard.Kind == GuardKind.NotExists ? 0 : (long)guard.Revisions[0].Value);
            var result = kind == "ordered"
                ? (await _store.ExecuteAsync(at, new OrderedRequest(new([OrderedStep.Put(Hot, default).Requiring(unchanged)]), default))).Result
                : await WriteAsync(at, new([guard], [Put(Hot), .. Draw(kind == "put" ? 0 : 1, 1_000_000).Select(Put)]));
            Assert.True(result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed, $"{result.Status}");
            wins[at - 1] += result.Status == WriteStatus.Applied ? 1 : 0;
        });
        output.WriteLine(string.Join(", ", wins));
        Assert.InRange(wins.Min(), 0.1 * wins.Sum(), wins.Sum());
        Assert.InRange(wins.Sum(), leastWins, 120);
    }

    [Theory]
    [InlineData("standby", 0)]
    [InlineData("standby", 6)]
    [InlineData("editor", 6)]
    public void CallersThatDoNotRetry_DelayNoOwner(string kind, int pause)
    {
        Start();
        var revision = _store.Run(1, () => WriteAsync(1, Transaction.Of(Put(Hot)))).Revision;
        var owner = Enumerable.Range(1, 3).MinBy(at => TimeOf(at, () => ReadGuardAsync(at, Hot)));
        var slowest = TimeSpan.Zero;
        Repeat(3, 120, async at =>
        {
            if (at == owner)
            {
                var began = _store.Now;
                revision = (await WriteAsync(at, Transaction.Of(Put(Hot), Guard.RevisionIn(Hot, revision)))).Revision;
                slowest = _store.Now - began > slowest ? _store.Now - began : slowest;
                return;
            }

            var guard = kind == "standby" ? Guard.ValueEquals(Hot, "free"u8.ToArray()) : await ReadGuardAsync(at, Hot);
            await Task.Delay(pause * RoundTrip, _store.ProcessOf(at).Time);
            Assert.Equal(WriteStatus.PreconditionFailed, (await WriteAsync(at, Transaction.Of(Put(Hot), guard))).Status);
        });

        Assert.InRange(slowest / RoundTrip, 1, 1.2);
    }

    [Theory]
    [InlineData(-20)]
    [InlineData(20)]
    public void DatacenterWithAWrongClock_NeitherStarvesOthers_NorStarves(int seconds)
    {
        Start();
        _store.ProcessOf(3).Skew = TimeSpan.FromSeconds(seconds);
        _store.World.RunFor(TimeSpan.FromSeconds(60));
        var commits = new int[3];
        Repeat(9, 200, async at =>
        {
            var result = await WriteAsync(at, new([], [.. Draw(3, 3).Select(static key => Operation.Increment(key, 1))]));
            commits[at - 1] += result.Status == WriteStatus.Applied ? 1 : 0;
        });

        output.WriteLine(string.Join(", ", commits));
        Assert.InRange(commits.Min(), 0.2 * commits.Sum(), commits.Sum());
    }

    [Fact]
    public void WriteThatAlwaysFails_DelaysNoOtherDatacenter_WhileTheKeyRests()
    {
        Start();
        var revision = _store.Run(1, () => WriteAsync(1, Transaction.Of(Put(Hot)))).Revision;
        Repeat(2, 10, at => WriteAsync(at, Transaction.Of(Put(Hot), Guard.RevisionIn(Hot, revision.Next))));

        var began = _store.Now;
        Assert.Equal(WriteStatus.Applied, _store.Run(3, () => WriteAsync(3, Transaction.Of(Put(Hot), Guard.RevisionIn(Hot, revision)))).Status);
        Assert.InRange((_store.Now - began) / RoundTrip, 1, 1.1);
    }

    [Fact]
    public void ListsAndReadOnlyTransactions_SeeEveryAcknowledgedPut_AndListsTakeOneRoundTrip()
    {
        Start();
        var (written, next) = (new List<StoreKey>(), 0);
        Repeat(48, 8, async at =>
        {
            await Task.Delay(_store.World.Milliseconds(100), _store.ProcessOf(at).Time);
            var key = StoreKey.FromText($"new/{next++}");
            Assert.Equal(WriteStatus.Applied, (await WriteAsync(at, Transaction.Of(Put(key)))).Status);
            written.Add(key);

            var (before, began) = (written.ToList(), _store.Now);
            var gets = WriteAsync(at, new([], [.. before.TakeLast(5).Select(static each => Operation.Get(each))]));
            var guards = WriteAsync(at, new([.. before.TakeLast(5).Select(static each => Guard.Exists(each))], []));
            var page = await _store[at].Store.ScanAsync(new(NamespaceId.Default, "new/"u8.ToArray(), limit: 1000), ClusterCalls.Context, default);
            Assert.Empty(before.Except(page.Records.Select(static record => record.Key)));
            Assert.InRange((_store.Now - began) / RoundTrip, 1, 1.2);
            Assert.Equal(Math.Min(5, before.Count), (await gets).Steps.Sum(static step => step.Records.Length));
            Assert.Equal(WriteStatus.Applied, (await guards).Status);
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(128)]
    public void WriteWithANewLease_TakesThreeRoundTrips_AtAnyWidth(int width)
    {
        Start();
        for (var at = 1; at <= 3; at++)
        {
            var lease = new LeaseId((ulong)at);
            _store.Run(at, () => WriteAsync(at, Transaction.Of(Operation.Grant(lease, TimeSpan.FromMinutes(1)))));
            var puts = new Transaction([], [.. Draw(width, 1_000_000).Select(key => Operation.Put(key, "1"u8.ToArray(), owner: lease.Owner))]);
            var began = _store.Now;
            Assert.Equal(WriteStatus.Applied, _store.Run(at, () => WriteAsync(at, puts)).Status);
            Assert.InRange((_store.Now - began) / RoundTrip, 1, 3.1);
        }
    }

    private static Operation Put(StoreKey key) => Operation.Put(key, "1"u8.ToArray());

    /// <summary>Starts the store, and lets it measure the distance and elect its leaders.</summary>
    private void Start()
    {
        Array.ForEach([1, 2, 3], number => _store.Start(number));
        _store.AwaitReady();
        _store.World.RunFor(TimeSpan.FromSeconds(8));
    }

    private TimeSpan TimeOf<T>(int at, Func<Task<T>> call)
    {
        var began = _store.Now;
        _store.Run(at, call);
        return _store.Now - began;
    }

    private List<StoreKey> Draw(int count, int among) =>
        [.. Enumerable.Range(0, int.MaxValue).Select(_ => _store.World.Random.Next(among)).Distinct().Take(count).Select(i => StoreKey.FromText($"k{i}"))];

    /// <summary>Has callers in all datacenters repeat a call for some round trips. Returns the round trips of each call, in ascending order.</summary>
    private List<double> Repeat(int callers, int duration, Func<int, Task> call)
    {
        var (calls, end) = (new List<double>(), _store.Now + (duration * RoundTrip));
        var loops = Enumerable.Range(0, callers).Select(static i => 1 + (i % 3)).Select(at => _store.Begin(at, async () =>
        {
            while (_store.Now < end)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(1) + _store.World.Milliseconds(5), _store.ProcessOf(at).Time);
                var began = _store.Now;
                await call(at);
                calls.Add((_store.Now - began) / RoundTrip);
            }

            return true;
        })).ToList();
        loops.ForEach(loop => _store.Finish(loop));
        calls.Sort();
        output.WriteLine($"round trips: mean {calls.Average():0.0}, p99 {calls[calls.Count * 99 / 100]:0.0}");
        return calls;
    }

    private async Task<Guard> ReadGuardAsync(int at, StoreKey key) =>
        (await _store[at].Store.ReadAsync(key, ReadConsistency.Linearizable, ClusterCalls.Context, default)).Result.Record is { } record
            ? Guard.RevisionIn(key, record.ModifyRevision)
            : Guard.NotExists(key);

    private async Task<WriteResult> WriteAsync(int at, Transaction transaction) =>
        (await _store[at].Store.WriteAsync(transaction, default, ClusterCalls.Context, default)).Result;
}
