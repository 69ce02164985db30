using Etcdserverpb;
using Grpc.Core;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Etcd.Watches;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class WatchTests(EtcdFixture store) : IDisposable, IClassFixture<EtcdFixture>
{
    private readonly Connection _etcd = store.Connect();

    public void Dispose() => _etcd.Dispose();

    // Kubernetes waits for progress on an idle store too, and stalls on a progress of revision 0.
    [Fact]
    public async Task IdleWatch_GetsProgress_ByTheTimerAndOnRequest()
    {
        using WatchStream timed = _etcd.Watch(), asking = _etcd.Watch();
        var revision = await _etcd.PutAsync("other");
        await timed.CreateAsync(new() { Key = _etcd.Key("a"), ProgressNotify = true, WatchId = 5 });
        await asking.CreateAsync(new() { Key = _etcd.Key("a"), StartRevision = revision + 1 });

        await asking.RequestProgressAsync();

        WatchResponse[] responses = [await timed.NextAsync(), await timed.NextAsync(), await asking.NextAsync()];
        Assert.Equal([(5, revision), (5, revision), (-1, revision)], responses.Select(response => (response.WatchId, response.Header.Revision)));
    }

    // Progress must not overtake events. A client resumes every watch after the progress, so it must not be behind an event either.
    [Fact]
    public async Task Progress_LiesExactlyBetweenTheEventsOfAllWatches_WhileTheyAreWritten()
    {
        using var stream = _etcd.Watch();
        var start = await _etcd.PutAsync("other");
        await stream.CreateAsync(new() { Key = _etcd.Key("0") });
        await stream.CreateAsync(new() { Key = _etcd.Key("1") });
        var writing = Task.WhenAll(Enumerable.Range(0, 8).Select(async writer =>
        {
            for (var i = 0; i < 40; i++)
            {
                await _etcd.PutAsync($"{writer % 2}");
            }
        }));

        List<long> seen = [];
        while (seen.Count < 320)
        {
            await stream.RequestProgressAsync();
            WatchResponse response;
            while ((response = await stream.NextAsync()).WatchId != -1)
            {
                seen.AddRange(response.Events.Select(change => change.Kv.ModRevision));
            }

            Assert.Equal(Enumerable.Range(1, (int)(response.Header.Revision - start)).Select(i => start + i), seen.Order());
        }

        await writing;
    }

    // After such a progress, a client would resume before the revision that it asked for.
    [Fact]
    public async Task WatchFromTheFuture_GetsNoProgress()
    {
        using var stream = _etcd.Watch();
        var revision = await _etcd.PutAsync("other");
        await stream.CreateAsync(new() { Key = _etcd.Key("a"), StartRevision = revision + 100, ProgressNotify = true });

        await stream.RequestProgressAsync();
        await stream.CreateAsync(new() { Key = _etcd.Key("a"), ProgressNotify = true });

        WatchResponse[] responses = [await stream.NextAsync(), await stream.NextAsync()];
        Assert.All(responses, response => Assert.Equal(1, response.WatchId));
    }

    // No event may precede "compacted", "canceled" comes once, and a deletion at the compacted revision is delivered.
    [Fact]
    public async Task WatchBelowACompaction_EndsOnceWithoutEvents_AndOneAtItSeesTheDeletion()
    {
        var put = await _etcd.PutAsync("a", "old");
        var deletion = (await _etcd.Keys.DeleteRangeAsync(new() { Key = _etcd.Key("a") })).Header.Revision;
        await _etcd.Keys.CompactAsync(new() { Revision = deletion });
        using var stream = _etcd.Watch();

        Assert.True((await stream.CreateAsync(new() { Key = _etcd.Key("a"), StartRevision = put })).Created);
        var end = await stream.NextAsync();
        await stream.CancelAsync(end.WatchId);

        Assert.Equal((true, deletion, 0), (end.Canceled, end.CompactRevision, end.Events.Count));
        Assert.True((await stream.CreateAsync(new() { Key = _etcd.Key("a"), StartRevision = deletion, PrevKv = true })).Created);
        var change = Assert.Single((await stream.NextAsync()).Events);
        Assert.Equal((Mvccpb.Event.Types.EventType.Delete, deletion, "old"), (change.Type, change.Kv.ModRevision, change.PrevKv.Value.ToStringUtf8()));
    }

    // One message for each event would flood the stream.
    [Fact]
    public async Task Outbox_JoinsTheQueuedEventsOfAWatch_ButNotAcrossOtherResponses()
    {
        using var outbox = new WatchOutbox(new(new(1 << 20, TimeProvider.System)));
        foreach (var (id, revision, events) in new[] { (1, 1, 1), (1, 2, 2), (-1, 2, 0), (1, 3, 1), (2, 3, 1) })
        {
            var changes = Enumerable.Repeat(new Protocol.Event(), events);
            await outbox.AddAsync(new() { WatchId = id, Header = new() { Revision = revision }, Events = { changes } }, default);
        }

        outbox.Fail(new TimeoutException());
        List<(long, long, int)> sent = [];
        await Assert.ThrowsAsync<TimeoutException>(() => outbox.SendAllAsync(
            response =>
            {
                sent.Add((response.WatchId, response.Header.Revision, response.Events.Count));
                return Task.CompletedTask;
            },
            default));

        Assert.Equal([(1, 2, 3), (-1, 2, 0), (1, 3, 1), (2, 3, 1)], sent);
    }

    // KubeBrain #23: the watches of callers that had vanished leaked. Kestrel allows only 100 streams by default.
    [Fact]
    public async Task WatchesOfOneConnection_EndWithIt()
    {
        using var http = new Connection(store.HttpEndpoint);
        using (var leaving = store.Connect())
        {
            await Task.WhenAll(Enumerable.Range(0, 150).Select(_ => leaving.Watch().CreateAsync(new() { Key = leaving.Key("a") })));
            await Until.TrueAsync("the metrics count the watches", async () => await CountAsync() == 150);
        }

        await Until.TrueAsync("no watch is left", async () => await CountAsync() == 0);

        async Task<int> CountAsync() => (await http.Http.GetStringAsync(new Uri("/metrics", UriKind.Relative))).Split('\n')
            .Where(line => line.StartsWith("orleansstore_etcd_watches", StringComparison.Ordinal))
            .Sum(line => int.Parse(line.Split(' ')[^1], System.Globalization.CultureInfo.InvariantCulture));
    }

    [Fact]
    public async Task StoppingServer_FailsTheStream_SoThatTheClientResumesElsewhere()
    {
        var server = await store.ServeAsync(EtcdFixture.OptionsFor("etcd"));
        using var etcd = new Connection(new Uri(server.Urls.First()));
        using var stream = etcd.Watch();
        await stream.CreateAsync(new() { Key = _etcd.Key("a") });

        // If its request is still open, .NET's client can drop the status when the connection closes.
        await stream.CompleteAsync();
        var stopping = server.StopAsync();

        await RefusedAsync(StatusCode.Unavailable, "etcdserver: server stopped", stream.NextAsync());
        await stopping;
    }
}
