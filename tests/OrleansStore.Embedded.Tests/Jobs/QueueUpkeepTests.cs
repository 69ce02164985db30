using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests.Jobs;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Embedded.Tests.Jobs;

/// <summary>Schedules and the metrics of queues outlast the loss of a datacenter.</summary>
[Trait("Category", "Simulation")]
public sealed class QueueUpkeepTests
{
    private static readonly JsonElement Value = JsonSerializer.SerializeToElement(1);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Schedule_FiresOnceForEachTime_WhileADatacenterDies(int victim)
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        var schedule = new QueueCall(QueueAction.PutSchedule, "mails", new ScheduleBody(Value, Every: TimeSpan.FromSeconds(20)), "tick");
        var first = ((ScheduleEntry)store.Execute(1, QueueRequests.Of(schedule))).Next;
        SortedDictionary<string, TimeSpan> fired = new(StringComparer.Ordinal);
        var workers = store.Numbers.Select(number => store.Begin(number, () => WorkAsync(number))).ToList();

        store.World.RunFor(TimeSpan.FromSeconds(39.9));
        store.Kill(victim);
        store.World.RunFor(TimeSpan.FromSeconds(75));

        Assert.DoesNotContain(workers, static worker => worker.IsCompleted);
        Assert.Equal([0, 1, 2, 3, 4], fired.Values.Select(static time => (int)(time.TotalSeconds / 20)).Order());

        async Task<bool> WorkAsync(int number)
        {
            while (true)
            {
                try
                {
                    var claim = new ClaimBody(Wait: TimeSpan.FromSeconds(60), Visibility: TimeSpan.FromSeconds(2));
                    foreach (var job in (await CallAsync<ClaimAnswer>(QueueAction.Claim, claim)).Jobs)
                    {
                        fired[job.Token] = QueueKeys.ToWall(job.EnqueuedAt) - first;
                        await CallAsync<AttemptAnswer>(QueueAction.Complete, new ReceiptBody(job.Key));
                    }
                }
                catch (StoreException error) when (error.IsTransient || error.Code == ErrorCode.LockLost)
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(100), store.ProcessOf(number).Time);
                }
            }

            async Task<T> CallAsync<T>(QueueAction action, object body) =>
                (T)await store.ExecuteAsync(number, QueueRequests.Of(new QueueCall(action, "mails", body)));
        }
    }

    [Fact]
    public void DelayedJobs_ThatArriveDuringAScan_HideNoDueJob()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        var (queues, keys) = (((StoreRouter)store[1].Store).DefaultKeyspace.Queues, new QueueKeys("mails"));
        Enumerable.Range(0, 5).ToList().ForEach(_ => store.Execute(1, QueueRequests.Of(new(QueueAction.Enqueue, "mails", new EnqueueBody(Value)))));

        var taken = store.Run(1, async () =>
        {
            var (backlog, steps, count) = (new JobBacklog(keys, () => 4), new QueueSteps(queues, keys, KeyspaceQueues.Background, default), 0);
            var now = queues.Environment.Wall;
            for (var round = 0; round < 3; round++)
            {
                var scan = backlog.FillAsync(steps);
                backlog.Add(queues.CreateKey(keys.Waiting, now + TimeSpan.FromDays(1), queues.CreateToken()), bytes: 1);
                await scan;
                count += backlog.Take(limit: 10, through: null, now, queues.Environment.Now).Count;
            }

            return count;
        });

        Assert.Equal(5, taken);
    }

    [Fact]
    public void Queues_AreCountedByOneDatacenter_WithoutAWorker_AndSummedOverNamespaces()
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        var censuses = store.Numbers.ToDictionary(number => number, number => new QueueCensus(RouterOf(number).Directory));
        store.Execute(1, QueueRequests.Of(new(QueueAction.Enqueue, "~acme/mails", new EnqueueBody(Value))));
        store.Execute(2, QueueRequests.Of(new(QueueAction.Enqueue, "mails", new EnqueueBody(Value, TimeSpan.FromHours(1)))));
        store.Execute(3, QueueRequests.Of(new(QueueAction.PutSchedule, "mails", new ScheduleBody(Value, Every: TimeSpan.FromSeconds(10)), "tick")));
        store.World.RunFor(TimeSpan.FromSeconds(30));

        var (counter, figures) = Count();
        Assert.Equal(("mails", 1, 1, 30, 20), (figures.Queue, figures.Due, figures.Delayed, figures.OldestAge.Seconds, figures.ScheduleDelay.Seconds));

        store.Kill(counter);
        store.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(50, Count().Figures.OldestAge.Seconds);

        KeyspaceRouter RouterOf(int number) => ((StoreRouter)store[number].Store).DefaultKeyspace;

        (int Counter, QueueFigures Figures) Count()
        {
            store.Running.ToList().ForEach(number => store.Run(number, () => censuses[number].CountAsync(default)));
            return Assert.Single(store.Running.SelectMany(number => RouterOf(number).Environment.Queues.Figures.Select(each => (number, each))));
        }
    }
}
