using System.Net;
using OrleansStore.Layers.Benchmarks;

namespace OrleansStore.Layers.Tests;

/// <summary>Members sign up, each with a document, a unique value, a file and a job in one transaction, while parts of the store and workers die.</summary>
[Trait("Category", "Slow"), Collection(nameof(FailureTests)), CollectionDefinition(nameof(FailureTests), DisableParallelization = true)]
public sealed class FailureTests
{
    private const int Writers = 4;

    private int _signups;

    [Fact]
    public async Task OverGrains_EachJobWritesOnce_WhenAClusterIsLost()
    {
        await using var clusters = await ThreeClusters.StartAsync();
        IStore[] stores = [clusters.Client(0), clusters.InSilo(1), clusters.InSilo(2)];
        using CancellationTokenSource writing = new(), working = new(), doomed = new();
        var members = await Signups.OpenAsync(stores[0]);
        Task[] workers = [Signups.WorkAsync(stores[0], 4, working.Token), Signups.WorkAsync(stores[1], 4, working.Token)];

        // This worker dies with its silo, whose calls then never return.
        _ = Signups.WorkAsync(stores[2], 4, doomed.Token);
        var writers = Task.WhenAll(Enumerable.Range(0, Writers).Select(i => SignUpAsync(stores[i % 2], writing.Token)));

        await MoreVisitsAsync(members, writers);
        await clusters.KillAsync(2);
        await doomed.CancelAsync();
        await MoreVisitsAsync(members, writers);
        await writing.CancelAsync();
        await writers;

        await AssertEachVisitedOnceAsync(stores[0], _signups);
        await Assert.ThrowsAsync<ArgumentException>(async () => await stores[0].Queue<string>("visits").ScheduleAsync("a", "no cron", ""));
        await working.CancelAsync();
        await Task.WhenAll(workers);
    }

    [Fact, Trait("Category", "Long")]
    public async Task WithProcesses_NoJobIsLost_AndNoIndexDiffers_WhenWorkersAndADatacenterAreKilledDuringASplit()
    {
        using var folder = new TestFolder();
        await using var datacenters = await OrleansProcesses.StartAsync(_ => $"--buckets 2 --primary dc1 --backup-target main=file:{folder.Child("backups")}");
        Uri[] addresses = [.. datacenters.Clients.Select(each => each.Address)];
        using var store = new HttpStore(new StoreClientOptions { Endpoints = addresses, Timeout = TimeSpan.FromMinutes(1) });
        using var writing = new CancellationTokenSource();
        var members = await Signups.OpenAsync(store);
        var writers = Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => SignUpAsync(store, writing.Token)));

        await using var first = StartWorker();
        await MoreVisitsAsync(members, writers);
        await KillWithAJobAsync(first);
        await using var second = StartWorker();
        await MoreVisitsAsync(members, writers);
        Assert.InRange((await datacenters.Clients[1].SendAsync("POST", "/v1/split?buckets=4")).Status, HttpStatusCode.OK, HttpStatusCode.Accepted);
        await Task.WhenAll(datacenters[0].KillAsync(), second.KillAsync());
        await using SiloRun third = StartWorker(), fourth = StartWorker();
        await MoreVisitsAsync(members, writers);
        datacenters.Start(0);
        await Until.TrueAsync("the keyspace has doubled", async () => (await store.ListKeyspacesAsync())[0].Buckets == 4);
        await MoreVisitsAsync(members, writers);
        await datacenters.ReadyAsync();
        var backup = await store.Backups.WaitAsync(await store.Backups.CreateAsync());
        await writing.CancelAsync();
        await writers;

        await AssertEachVisitedOnceAsync(store, _signups);

        // The backup was taken under load, so it has jobs in all states. They finish in the restored keyspace too.
        await store.Backups.WaitAsync(await store.Backups.RestoreAsync(backup.Backup!, new() { Keyspace = "default", NewName = "restored" }));
        await using var fifth = StartWorker("restored");
        var restored = (int)await (await Signups.OpenAsync(store.InKeyspace("restored"))).CountAsync();
        Assert.InRange(restored, 80, _signups);
        await AssertEachVisitedOnceAsync(store.InKeyspace("restored"), restored);

        SiloRun StartWorker(string keyspace = "default") =>
            SiloRun.OfRelease(
                BuiltFiles.Output("tests/OrleansStore.Layers.Benchmarks"), folder.Path, $"work {string.Join<Uri>(',', addresses)} {keyspace} 0 8");

        // A suspended worker keeps its claims, so the test can see that it dies with one.
        async Task KillWithAJobAsync(SiloRun worker)
        {
            await Until.TrueAsync("the worker holds a job", async () =>
            {
                worker.Resume();
                await Until.TrueAsync("a job runs", IsRunningAsync);
                worker.Suspend();
                return await IsRunningAsync();
            });
            await worker.KillAsync();
        }

        async Task<bool> IsRunningAsync() => (await store.CountAsync("visits/@queue/running/")).Count > 0;
    }

    private static async Task MoreVisitsAsync(DocumentCollection<Member> members, Task writers)
    {
        var visited = members.By("team").Equal("visited");
        var goal = await visited.CountAsync() + 20;
        await Until.TrueAsync("20 more jobs are done", async () => writers.IsCompleted || await visited.CountAsync() >= goal);
    }

    private async Task SignUpAsync(IStore store, CancellationToken stop)
    {
        var (members, visits) = (await Signups.OpenAsync(store), store.Queue<string>("visits"));
        while (!stop.IsCancellationRequested)
        {
            await Until.TrueAsync("the backlog is short", async () => stop.IsCancellationRequested || (await visits.GetStatisticsAsync(default)).Waiting < 50);
            var id = $"{Interlocked.Increment(ref _signups)}";
            var photo = await store.Files.BeginUploadAsync($"photos/{id}", cancellationToken: default);
            await photo.WriteAsync(new MemoryStream([1, 2, 3]), cancellationToken: default);
            await store.TransactAsync(
                async tx =>
                {
                    await members.In(tx).PutAsync(id, new Member($"{id}@x", "new"), WriteCondition.NotExists, cancellationToken: default);
                    tx.Commit(photo);
                    visits.In(tx).Enqueue(id);
                },
                CancellationToken.None);
        }
    }

    private static async Task AssertEachVisitedOnceAsync(IStore store, int count)
    {
        var members = await Signups.OpenAsync(store);
        await Until.TrueAsync("all jobs are done", async () => await members.By("team").Equal("new").CountAsync() == 0
            && await store.Queue<string>("visits").GetStatisticsAsync() is { Waiting: 0, Running: 0, Dead: 0 });

        var all = await members.ScanAsync().ToListAsync();
        Assert.Equal(Enumerable.Repeat(1, count), all.Select(member => member.Value.Visits));
        Assert.Equal((count, count), (await members.By("email").CountAsync(), await members.By("team").Equal("visited", 1).CountAsync()));
        Assert.Empty((await members.VerifyAsync()).Problems);
        Assert.All(await Task.WhenAll(all.Select(member => store.Files.GetInfoAsync($"photos/{member.Key.GetText()}").AsTask())), Assert.NotNull);
    }
}
