using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Watches.OneBucketStore;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>Watches that start at a revision, their progress events, and waits for a change.</summary>
[Trait("Category", "Simulation")]
public sealed class RevisionWatchTests : IDisposable
{
    private static readonly WatchRequest OfA = WatchRequest.ForPrefix("a");
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly OneBucketStore _store = new(new KeyspacePolicy { History = TimeSpan.FromMinutes(1) });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Watch_DeliversEveryChangeFromItsRevision_InThePastOrTheFuture()
    {
        var (_, second, current) = (_store.Put("a1"), _store.Put("a2"), _store.Put("b"));

        var past = _store.Watch(OfA with { FromRevision = second });
        var future = _store.Watch(OfA with { FromRevision = current.Next.Next });
        var (skipped, last) = (_store.Put("a3"), _store.Put("a4"));

        _store.RunUntil(() => past.Count == 4 && future.Count == 2);
        Assert.Equal([$"Open {current}", $"Change {second}", $"Change {skipped}", $"Change {last}"], Texts(past));
        Assert.Equal([$"Open {current}", $"Change {last}"], Texts(future));

        foreach (var token in (string?[])[future[0].Token, past[2].Token])
        {
            var resumed = _store.Watch(OfA with { FromRevision = second, From = token }, datacenter: 3);
            _store.RunUntil(() => resumed.Count == 2);
            Assert.Equal($"Change {last}", Texts(resumed)[1]);
        }
    }

    [Fact]
    public void WatchFromNow_DeliversNoWriteThatWasAcknowledgedBefore_AtAnyDatacenter()
    {
        for (var round = 0; round < 6; round++)
        {
            var before = _store.Put("a");
            var events = _store.Watch(OfA with { Progress = new() }, datacenter: 1 + (round % 3));
            var after = _store.Put("a");

            _store.RunUntil(() => events.Count == 2);
            Assert.Equal([$"Open {before}", $"Change {after}"], Texts(events));
        }
    }

    [Fact]
    public void Watch_EndsBeforeAnyChange_WhenTheHistoryHasLostItsRevision()
    {
        var (first, _) = (_store.Put("a"), _store.Put("a"));
        _store.RunFor(120);
        var current = _store.Put("a");

        var refused = _store.Watch(OfA with { FromRevision = first });
        _store.RunUntil(() => refused.Count == 2);
        var oldest = _store.Watch(OfA with { FromRevision = refused[1].Oldest });

        Assert.Equal([$"Open {current}", $"Compacted {current}"], Texts(refused));
        _store.RunUntil(() => oldest[^1] is { Kind: WatchEventKind.Change } change && change.Revision == current);
        Assert.Equal(ChangeWait.Unknown, _store.Execute(new WaitForChangeRequest([Prefix("z")], Revision.None, Minute)));
    }

    // etcd lost the deletion at which it was compacted, and the record before it.
    [Fact]
    public void CompactionMark_RefusesEarlierStarts_ButKeepsItsOwnRevisionAndRunningWatches()
    {
        var first = _store.Put("a");
        var running = _store.Watch(OfA with { FromRevision = first });
        var (deleted, last) = (_store.Commit([Operation.Delete(StoreKey.FromText("a"))]), _store.Put("a"));

        _store.Execute(new OrderedRequest(new([OrderedStep.Compact(deleted)])), datacenter: 1);

        var (refused, kept) = (_store.Watch(OfA with { FromRevision = first }, 3), _store.Watch(OfA with { FromRevision = deleted, IncludePrevious = true }));
        _store.RunUntil(() => (refused.Count, kept.Count, running.Count) == (2, 3, 4));
        Assert.Equal((WatchEventKind.Compacted, deleted), (refused[1].Kind, refused[1].Oldest));
        Assert.Equal([$"Open {last}", $"Change {deleted}", $"Change {last}"], Texts(kept));
        Assert.Equal(first, kept[1].Changes!.Changes[0].Previous!.ModifyRevision);
        var read = _store.Execute(new ReadRangeRequest(Prefix("a")) { At = first });
        Assert.Equal((ReadStatus.Compacted, deleted, last), (read.Status, read.OldestRevision, read.CurrentRevision));
        Assert.Equal(ReadStatus.Found, _store.Execute(new ReadRangeRequest(Prefix("a")) { At = deleted }).Status);
        Assert.Equal(ChangeWait.Changed, _store.Execute(new WaitForChangeRequest([Prefix("a")], Revision.None, Minute)));
    }

    [Fact]
    public void LiftedRevision_CanBeReadAndWatched()
    {
        var (lifted, _) = (new Revision(1000), _store.Put("a"));
        _store.Execute(new OrderedRequest(new([OrderedStep.LiftRevision(lifted)])));

        var (events, next) = (_store.Watch(OfA with { FromRevision = lifted }), _store.Put("a1"));

        _store.RunUntil(() => events.Count == 2);
        Assert.Equal([$"Open {lifted}", $"Change {next}"], Texts(events));
        Assert.Single(_store.Execute(new ReadRangeRequest(Prefix("a")) { At = lifted }).Records);
    }

    // etcd sent no progress to a watch from the past that found no change of its keys.
    [Fact]
    public void Progress_IsSent_WhenThePastHasNoChangeOfTheKeys()
    {
        var (progress, first, current) = (new WatchProgress(), _store.Put("b"), _store.Put("b"));
        progress.Request(current);

        var events = _store.Watch(OfA with { FromRevision = first, Progress = progress });

        _store.RunUntil(() => events.Count == 2);
        Assert.Equal($"Progress {current}", Texts(events)[1]);
    }

    [Fact]
    public void KeyThatIsDeletedWithItsRangeAndPutAgain_HasTheRightPast_AndReachesWatches()
    {
        var before = _store.Commit([KeyspaceCalls.PutOf("a1", "old"), KeyspaceCalls.PutOf("a2", "old")]);
        var events = _store.Watch(OfA with { FromRevision = before.Next, IncludePrevious = true });

        _store.Commit([KeyspaceCalls.PutOf("a3", "lost"), Operation.DeleteRange(Prefix("a")), KeyspaceCalls.PutOf("a1", "new")]);

        _store.RunUntil(() => events.Count == 2);
        Assert.Equal(RecordChangeKind.Put, events[1].Changes!.Changes.Last(static change => change.Key.GetText() == "a1").Kind);
        var (past, now) = (_store.Execute(new ReadRangeRequest(Prefix("a")) { At = before }), _store.Execute(new ReadRangeRequest(Prefix("a"))));
        Assert.Equal((2, 2, 1, 1), (past.Count, past.Records.Length, now.Count, now.Records.Length));
    }

    [Fact]
    public void Progress_IsSentOnRequest_AfterAllEarlierChanges_AndOnAnIdleStore()
    {
        var progress = new WatchProgress();
        var (first, second, current) = (_store.Put("a"), _store.Put("a"), _store.Put("b"));
        progress.Request();

        var events = _store.Watch(OfA with { FromRevision = first, Progress = progress });
        _store.RunUntil(() => events[^1].IsRequested);
        _store.RunFor(30);
        progress.Request();
        _store.RunUntil(() => events.Count == 5);

        Assert.Equal([$"Open {current}", $"Change {first}", $"Change {second}", $"Progress {current}", $"Progress {current}"], Texts(events));
    }

    [Fact]
    public void Progress_WaitsForTheRequestedRevision_AndNeverNamesAFutureOne()
    {
        var (progress, current) = (new WatchProgress(), _store.Put("b"));
        var events = _store.Watch(OfA with { FromRevision = new Revision(1000), Progress = progress });

        progress.Request(current.Next);
        _store.RunFor(1);
        Assert.Single(events);
        var next = _store.Put("b");

        _store.RunUntil(() => events.Count == 2);
        Assert.Equal($"Progress {next}", Texts(events)[1]);
    }

    [Fact]
    public void Progress_IsSentByTheTimer_InEachIntervalWithoutAChange()
    {
        var current = _store.Put("b");
        var events = _store.Watch(OfA with { Progress = new(TimeSpan.FromSeconds(10)) });

        _store.RunFor(25);
        var change = _store.Put("a");
        _store.RunFor(20);

        Assert.Equal([$"Open {current}", $"Progress {current}", $"Progress {current}", $"Change {change}", $"Progress {change}"], Texts(events));
        Assert.DoesNotContain(events, static each => each.IsRequested);
    }

    [Fact]
    public void Wait_ReturnsAtOnceAfterAChange_AndOtherwiseAtItsTime()
    {
        var (changed, _) = (_store.Put("a"), _store.Put("b"));
        var before = new Revision(changed.Value - 1);

        Assert.Equal(ChangeWait.Changed, _store.Execute(new WaitForChangeRequest([Prefix("z"), Prefix("a")], before, Minute)));
        Assert.Equal(ChangeWait.TimedOut, _store.Execute(new WaitForChangeRequest([Prefix("z"), Prefix("a")], changed, TimeSpan.FromSeconds(8))));
        Assert.Equal(ChangeWait.TimedOut, _store.Execute(new WaitForChangeRequest([Prefix("a")], new Revision(ulong.MaxValue), TimeSpan.FromSeconds(1))));
    }

    [Fact]
    public void Write_EndsOnlyTheWaitsThatItConcerns_Among5000()
    {
        var after = _store.Put("service/7/old");
        var waits = Enumerable.Range(0, 5000).Select(i => _store.Start(new WaitForChangeRequest([Prefix($"service/{i % 1000}/")], after, Minute))).ToList();
        _store.RunFor(1);
        _store.Put("service/");
        _store.RunFor(1);
        Assert.DoesNotContain(waits, static wait => wait.IsCompleted);

        _store.Commit([Operation.Delete(StoreKey.FromText("service/7/old"))]);
        _store.RunFor(1);

        Assert.Equal([7, 1007, 2007, 3007, 4007], Enumerable.Range(0, waits.Count).Where(i => waits[i].IsCompleted));
        Assert.Equal(ChangeWait.Changed, _store.Await(waits[7]));
    }

    [Fact]
    public void Wait_Ends_WhenTheMajorityIsLost()
    {
        var wait = _store.Start(new WaitForChangeRequest([Prefix("a")], _store.Put("a"), Minute));
        _store.RunFor(1);

        _store.Datacenters.Kill(1, CrashLoss.All);
        _store.Datacenters.Kill(3, CrashLoss.All);

        Assert.Equal(ChangeWait.Unavailable, _store.Await(wait));
    }

    private static string[] Texts(List<WatchEvent> events) => [.. events.Select(static each => $"{each.Kind} {each.Revision}")];
}
