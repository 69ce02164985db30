using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>What a keyspace keeps and allows, and where it is led.</summary>
[Trait("Category", "Simulation")]
public sealed class PolicyTests(ITestOutputHelper output) : IDisposable
{
    private const string Orders = "orders";

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(20);

    private readonly VirtualCluster _store = new(new() { Latency = Latency, BucketCount = 2 });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void DefaultTimeToLive_EndsOnlyWhatIsWrittenUnderIt()
    {
        Set(new());
        var (first, id) = (Transaction.Of(PutOf("before", "1")), new RequestIdentity(RequestId.ForKey("first")));
        var revision = Commit(_store, 1, Orders, first, id).Revision;

        Set(new() { DefaultTimeToLive = TimeSpan.FromSeconds(30) });
        Assert.NotNull(Write(_store, 2, Orders, "under", "2").ExpiresAt);
        Commit(_store, 2, Orders, Transaction.Of(Operation.Increment(StoreKey.FromText("count"), 1)));
        Commit(_store, 2, Orders, Transaction.Of(Operation.Put(StoreKey.FromText("own"), "3"u8.ToArray(), expiry: Expiry.After(TimeSpan.FromHours(1)))));
        Assert.Equal(revision, Commit(_store, 3, Orders, first, id).Revision);
        Set(new() { DefaultTimeToLive = TimeSpan.Zero });
        Write(_store, 3, Orders, "after", "4");

        string[] keys = ["before", "under", "count", "own", "after"];
        Assert.Equal(["1", "2", "1", "3", "4"], keys.Select(key => Read(_store, 1, Orders, key)));
        _store.World.RunFor(TimeSpan.FromSeconds(35));
        Assert.Equal(["1", null, null, "3", "4"], keys.Select(key => Read(_store, 1, Orders, key)));
    }

    [Theory]
    [InlineData(1, 0, 120, ReadStatus.Compacted)]
    [InlineData(60, 0, 660, ReadStatus.Found)]
    [InlineData(60, 65_536, 0, ReadStatus.Found)]
    [InlineData(60, 65_536, 6, ReadStatus.Compacted)]
    public void History_ReachesAsFarAsThePolicySays(int minutes, long bytes, int laterSeconds, ReadStatus expected)
    {
        Set(new() { History = TimeSpan.FromMinutes(minutes), HistoryBytes = bytes });
        var first = Write(_store, 1, Orders, "{a}", "1").Revision;
        Write(_store, 1, Orders, "{a}", "2");
        Write(_store, 1, Orders, "{a}", new string('x', 40_000));
        _store.World.RunFor(TimeSpan.FromSeconds(laterSeconds));
        Write(_store, 1, Orders, "{a}", "3");

        var past = new ScanRequest(NamespaceId.Default, "{a}"u8.ToArray()) { Moment = ReadMoment.At(first) };
        Assert.Equal(expected, In(_store, 2, Orders, (own, context) => own.ScanAsync(past, context, CancellationToken.None)).Status);
    }

    // All keys are in one of the buckets: the quota is that of the whole keyspace.
    [Fact]
    public void QuotaOfBytes_RefusesOnlyWhatAdds_UntilThereIsRoom()
    {
        Set(new() { QuotaBytes = 100_000 });
        var taken = Enumerable.Range(0, 100).TakeWhile(i => Add(i) == WriteStatus.Applied).Count();
        Assert.InRange(taken, 10, 13);
        var usage = In(_store, 3, Orders, static (own, _) => own.GetUsageAsync(CancellationToken.None));
        Assert.Equal((taken, taken), (usage.Records, usage.Bytes / 10_000));

        Assert.Equal(WriteStatus.QuotaExceeded, Add(100));
        Assert.Equal(WriteStatus.QuotaExceeded, Commit(_store, 3, "default", new Transaction([], [PutOf("a", "1"), PutOf("a", "1").In(Orders)])).Status);
        Assert.Null(Read(_store, 1, "default", "a"));
        Write(_store, 2, Orders, "{k}0", new string('y', 9_999));
        Assert.Equal(WriteStatus.Applied, Add(0));

        Assert.Equal(WriteStatus.Applied, Commit(
            _store, 2, Orders, new Transaction([], [.. Enumerable.Range(0, 6).Select(static i => Operation.Delete(StoreKey.FromText($"{{k}}{i}")))])).Status);
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(WriteStatus.Applied, Add(100));

        WriteStatus Add(int i) =>
            Commit(_store, 2, Orders, Transaction.Of(PutOf($"{{k}}{i}", new string('x', 10_000))), new RequestIdentity(RequestId.ForKey($"add-{i}"))).Status;
    }

    // The buckets would conclude it by themselves, after 750 ms.
    [Theory]
    [InlineData(0, "0")]
    [InlineData(1, "1")]
    public void Transaction_LeavesNoKeyLocked_WhenItsCallerGivesUp(int afterMilliseconds, string expected)
    {
        Set(new());
        Assert.Equal(WriteStatus.Applied, Commit(_store, 1, Orders, new Transaction([], [PutOf("warm", "1"), PutOf("warm", "1").In("default")])).Status);
        Write(_store, 1, "default", "a", "0");
        Write(_store, 1, Orders, "a", "0");
        using var caller = new CancellationTokenSource();
        var transaction = new Transaction([], [PutOf("a", "1"), PutOf("a", "1").In("default")]);
        if (afterMilliseconds == 0)
        {
            caller.Cancel();
        }

        var call = In(_store, 1, Orders, (own, context) => ValueTask.FromResult(own.WriteAsync(transaction, default, context, caller.Token).AsTask()));
        _store.World.RunFor(TimeSpan.FromMilliseconds(afterMilliseconds));
        caller.Cancel();
        _store.World.RunFor(TimeSpan.FromMilliseconds(1));
        Assert.True(call.IsCanceled);

        _store.World.RunFor(10 * Latency);
        Assert.All([Orders, "default"], keyspace => Assert.Equal(expected, Read(_store, 1, keyspace, "a", ReadConsistency.Eventual)));
    }

    [Fact]
    public void QuotaOfRequests_ThrottlesOneKeyspace_ForASecond()
    {
        Set(new() { QuotaRequests = 10 });
        Assert.Equal((10, 30), (CountServed(Orders), CountServed("default")));
        _store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(10, CountServed(Orders));

        int CountServed(string keyspace) => In(_store, 1, keyspace, static async (own, context) =>
            await Task.WhenAll(
                Enumerable.Range(0, 30).Select(_ => own.ReadAsync(StoreKey.FromText("a"), ReadConsistency.Eventual, context, CancellationToken.None).AsTask())))
            .Count(static read => read.Result.Status != ReadStatus.Throttled);
    }

    [Fact]
    public void AllSynchronous_WaitsForASlowVoter_ButNotForOneThatIsStuck()
    {
        Set(new());
        Write(_store, 1, Orders, "a", "0");
        _store.MachineOf(3).SetDiskTime(TimeSpan.FromMilliseconds(100));
        Assert.Equal(2, Write(_store, 1, Orders, "a", "1").DurableCopies);
        Set(new() { Acknowledge = Acknowledgement.AllSynchronous });
        Assert.All(Enumerable.Range(0, 5), _ => Assert.Equal(3, Write(_store, 1, Orders, "a", "2").DurableCopies));

        _store.MachineOf(3).SetDiskTime(TimeSpan.FromMinutes(10));
        Assert.InRange(TimeOf(_store, () => Assert.Equal(2, Write(_store, 1, Orders, "a", "3").DurableCopies)).TotalSeconds, 1, 1.2);
        Assert.InRange(TimeOf(_store, () => Write(_store, 1, Orders, "a", "4")), TimeSpan.Zero, 3 * Latency);
    }

    [Fact]
    public void FollowCallers_MovesTheLeaders_OnlyToAClearMajorityOfCallers()
    {
        Set(new());
        Put(_store, 1, new KeyspaceWish(Orders) { Primary = KeyspaceWish.FollowCallers });
        for (var second = 0; second < 120; second++)
        {
            Use(2 + (second % 2));
        }

        Assert.Equal("dc1", Put(_store, 1, new KeyspaceWish(Orders)).Primary);
        var (before, seconds) = (Use(2), 0);
        while (Use(2) > before - (1.5 * Latency))
        {
            Assert.True(++seconds < 270, "the keyspace is not led where it is called");
        }

        output.WriteLine($"after {seconds} s a read takes {Use(2).TotalMilliseconds} ms instead of {before.TotalMilliseconds}");
        var moved = Put(_store, 1, new KeyspaceWish(Orders));
        Assert.Equal(("dc2", true), (moved.Primary, moved.FollowsCallers));
        var pinned = Put(_store, 3, new KeyspaceWish(Orders) { Primary = KeyspaceWish.Here });
        Assert.Equal(("dc3", false), (pinned.Primary, pinned.FollowsCallers));

        TimeSpan Use(int through)
        {
            _store.World.RunFor(TimeSpan.FromSeconds(1));
            Write(_store, through, Orders, "a", "1");
            return TimeOf(_store, () => Read(_store, through, Orders, "a"));
        }
    }

    [Fact]
    public void TransactionOverKeyspaces_TakesOneRoundTrip_LikeAPut()
    {
        Set(new());
        Put(_store, 1, new KeyspaceWish("other") { Buckets = 1, Primary = "dc1" });
        Write(_store, 1, "other", "a", "0");
        Write(_store, 1, Orders, "a", "0");

        var put = TimeOf(_store, () => Write(_store, 1, Orders, "a", "1"));
        var both = TimeOf(_store,
            () => Assert.Equal(WriteStatus.Applied, Commit(_store, 1, Orders, new Transaction([], [PutOf("a", "2"), PutOf("a", "2").In("other")])).Status));
        Assert.Equal((2 * Latency, 2 * Latency), (put, both));
    }

    private void Set(KeyspacePolicy policy) => Put(_store, 1, new KeyspaceWish(Orders) { Buckets = 4, Primary = "dc1", Policy = policy });
}
