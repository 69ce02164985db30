using System.Runtime.CompilerServices;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Wire;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>The queries and views that scans over all buckets share.</summary>
[Trait("Category", "Simulation")]
public sealed class ConcurrentListTests(ITestOutputHelper output)
{
    private const int Records = 40;

    private static readonly int[] Peers = [2, 3];

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void SixteenCallers_CauseAtMostOneQueryToEachPeer_ForFourLists(int idleSeconds)
    {
        const int callers = 16, listsEach = 25;
        using var store = Start(new() { BucketCount = 64, Latency = TimeSpan.FromMilliseconds(0.2) });
        store.World.RunFor(TimeSpan.FromSeconds(idleSeconds));
        List<int> queried = [];
        Intercept(store, peer =>
        {
            queried.Add(peer);
            return Task.CompletedTask;
        });

        store.Run(1, () => Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            for (var i = 0; i < listsEach; i++)
            {
                await ListAsync(store);
            }
        })));

        output.WriteLine(string.Join(' ', queried.CountBy(static peer => peer)));
        Assert.All(Peers, peer => Assert.InRange(queried.Count(each => each == peer), 1, callers * listsEach / 4));
    }

    [Fact]
    public void List_DoesNotUseAQuery_ThatWasSentBeforeItBegan()
    {
        using var store = Start(new());
        List<TaskCompletionSource> held = [];
        Intercept(store, _ => Hold(held));
        var first = store.Begin(1, () => ListAsync(store));
        store.RunUntil(() => held.Count == Peers.Length);

        var second = store.Begin(1, () => ListAsync(store));
        store.RunUntil(() => held.Count == 2 * Peers.Length || second.IsCompleted);
        held[..Peers.Length].ForEach(static answer => answer.SetResult());
        store.Finish(first);
        store.World.RunFor(TimeSpan.FromMilliseconds(100));

        Assert.False(second.IsCompleted);
        held[^1].SetResult();
        Assert.InRange(store.Finish(second), TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
    }

    [Fact]
    public void List_KeepsItsOwnTimeout_WhenItSharesAQueryThatHangs()
    {
        using var store = Start(new());
        Intercept(store, static _ => Hold([]));

        var times = store.Run(1, () => Task.WhenAll(ListAsync(store), ListAsync(store), ListAsync(store, TimeSpan.FromMilliseconds(400))));

        Assert.InRange(times[2].TotalMilliseconds, 50, 400);
        Assert.InRange(times[1].TotalMilliseconds, 1000, 1400);
    }

    [Fact]
    public void List_WaitsForNoSecondRoundTrip_AtADistance()
    {
        using var store = Start(new() { Latency = TimeSpan.FromMilliseconds(40) });
        List<Task<TimeSpan>> lists = [];
        for (var i = 0; i < 100; i++)
        {
            lists.Add(store.Begin(1, () => ListAsync(store)));
            store.World.RunFor(TimeSpan.FromMilliseconds(0.5));
        }

        Assert.All(lists, list => Assert.InRange(store.Finish(list).TotalMilliseconds, 80, 83));
    }

    /// <summary>Delayed puts shrink the window of lists to one. A list that waits for commits must not occupy that window.</summary>
    [Fact]
    public void Lists_WaitForCommitsTogether_WhilePutsAreDelayed()
    {
        using var store = Start(new() { BucketCount = 16, DiskTime = TimeSpan.FromMilliseconds(20) });
        var end = store.Now + TimeSpan.FromSeconds(3);
        List<TimeSpan> puts = [], lists = [];

        // Each datacenter has five callers that put, so that the leaders stay spread. The other callers list through dc1.
        var callers = Enumerable.Range(0, 23).Select(caller => (Number: caller, Puts: caller < 15, Through: caller < 15 ? 1 + (caller % 3) : 1));
        callers.Select(caller => store.Begin(caller.Through, async () =>
        {
            for (var i = caller.Number; store.Now < end; i += 7)
            {
                var (start, put) = (store.Now, Transaction.Of(KeyspaceCalls.PutOf($"k{i % Records}", "value")));
                await (caller.Puts ? store[caller.Through].Store.WriteAsync(put, default, ClusterCalls.Context, default).AsTask() : (Task)ListAsync(store));
                (caller.Puts ? puts : lists).Add(store.Now - start);
            }

            return caller;
        })).ToList().ForEach(work => store.Finish(work));

        var (perPut, perList) = (puts.Average(static time => time.TotalMilliseconds), lists.Average(static time => time.TotalMilliseconds));
        output.WriteLine($"{perPut:F0} ms for a put, and {perList:F0} ms for a list");
        Assert.InRange(perList, 0, 1.5 * perPut);
    }

    [Fact]
    public void KeptView_HoldsNoPin_AndNoMemoryOfAnUnloadedReplica()
    {
        var settings = new ClusterSettings { BucketCount = 2 };
        settings.Buckets.Tables = new() { ChangeBytes = 1, CacheBytes = 0 };
        using var store = Start(settings);
        var bucket = new BucketId(0);
        var tables = ReleaseSharedViews(store, store[1].Buckets.HostOf(bucket)!);

        store.Run(1, () => store[1].Buckets.CloseAsync(bucket));

        Assert.False(CanPin(tables));
        GC.Collect();
        Assert.False(tables.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ReleaseSharedViews(VirtualCluster store, BucketHost host)
    {
        var (range, now) = (KeyRange.Of(NamespaceId.Default, default), store[1].Buckets.Now);
        Assert.True(host.Viewer.TryTake(range, 0, host.Viewer.Mark, now, out var first));
        Assert.True(host.Mailbox.TryReserveTurn());
        Assert.True(host.Viewer.TryTake(range, 0, host.Viewer.Mark, now, out var second));
        host.Mailbox.ReleaseTurn();

        Assert.NotSame(first!.Value.Tables, second!.Value.Tables);
        first.Value.Tables!.Dispose();
        second.Value.Tables!.Dispose();
        return new WeakReference(first.Value.Tables.Tables);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool CanPin(WeakReference tables)
    {
        using var pin = (tables.Target as Tables.ITableSet)?.TryPin();
        return pin is not null;
    }

    private static VirtualCluster Start(ClusterSettings settings)
    {
        var store = new VirtualCluster(settings);
        for (var i = 0; i < Records; i++)
        {
            KeyspaceCalls.Write(store, 1, "default", $"k{i}", "value");
        }

        // This loads the buckets that have no key. The links then measure their distances.
        store.Run(1, () => ListAsync(store));
        store.World.RunFor(TimeSpan.FromSeconds(4));
        return store;
    }

    private static Task Hold(List<TaskCompletionSource> held)
    {
        held.Add(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        return held[^1].Task;
    }

    /// <summary>Has the peers read their log ends when a query arrives, and answer when the given task completes.</summary>
    private static void Intercept(VirtualCluster store, Func<int, Task> delay) => Array.ForEach(Peers, peer =>
        store[peer].Buckets.SiloCalls.Handle(SiloTopic.LogEnds, async body =>
        {
            var (silo, last) = (store[peer].Buckets, SiloScanCodec.DecodeQuery(body));
            LogIndex?[] ends = [.. Enumerable.Range(0, (int)last.Number + 1).Select(number => silo.StatusOf(last with { Number = (uint)number })?.LastIndex)];
            await delay(peer);
            return SiloScanCodec.EncodeReport(new LogEndReport(silo.Topology.LocalReplica, ends));
        }));

    /// <summary>Lists all records through dc1, and returns the time that this took.</summary>
    private static async Task<TimeSpan> ListAsync(VirtualCluster store, TimeSpan? timeout = null)
    {
        var (start, context) = (store.Now, VirtualCluster.Context(timeout ?? TimeSpan.FromSeconds(10)));
        var page = await store[1].Store.ExecuteAsync(new ScanPageRequest(new ScanRequest(NamespaceId.Default)), context, CancellationToken.None);
        Assert.Equal((ReadStatus.Found, Records), (page.Status, page.Records.Length));
        return store.Now - start;
    }
}
