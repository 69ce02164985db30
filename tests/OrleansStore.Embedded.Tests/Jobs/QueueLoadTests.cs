using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using static OrleansStore.Contract.Jobs.QueueAction;

namespace OrleansStore.Embedded.Tests.Jobs;

/// <summary>Queues under bursts, races and shortages.</summary>
[Trait("Category", "Simulation")]
public sealed class QueueLoadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Burst_WakesAllWaitingClaimsTogether(bool haveIds)
    {
        using var scene = new QueueScene(new() { BucketCount = null, Latency = TimeSpan.FromMilliseconds(150) });
        var claims = Enumerable.Range(0, 60)
            .Select(i => scene.Store.Begin(1, () => scene.CallAsync(Claim, """{"wait":"50s"}""", through: 1, haveIds ? $"claim-{i}" : null))).ToList();
        scene.Store.World.RunFor(TimeSpan.FromSeconds(10));

        PutUntimed(scene, [.. Enumerable.Range(0, 60)]);

        var started = scene.Store.Now;
        Assert.All(claims, claim => Assert.Single(((ClaimAnswer)scene.Store.Finish(claim)).Jobs));
        Assert.InRange((scene.Store.Now - started).TotalSeconds, 0, 4);
    }

    [Fact]
    public void WaitingClaims_GetTheirJobs_AlthoughTheSiloIsOverloadedForAMoment()
    {
        using var scene = new QueueScene(new() { BucketCount = null, Router = new() { MaxInFlight = 16 } });
        List<Task<object>> claims = [];
        for (var i = 0; i < 60; i++)
        {
            var queue = $"q{i}";
            claims.Add(scene.Store.Begin(1, () => scene.CallAsync(Claim, """{"wait":"50s"}""", through: 1, key: null, queue)));
            scene.Store.World.RunFor(TimeSpan.FromMilliseconds(100));
        }

        Commit(scene, [.. Enumerable.Range(0, 60).Select(static i => Job($"q{i}/@queue/waiting/0-a", i))]);

        Assert.All(claims, claim => Assert.Single(((ClaimAnswer)scene.Store.Finish(claim)).Jobs));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"wait":"1s"}""")]
    public void JobsWithoutATime_TakeTheirTurn(string claim)
    {
        using var scene = new QueueScene(new());
        PutUntimed(scene, [.. Enumerable.Range(100, 20)]);
        scene.Enqueue();
        List<int> started = [];

        for (var value = 120; value < 170; value++)
        {
            PutUntimed(scene, [value]);
            started.Add(Assert.Single(scene.Claim(claim)).Value.GetInt32());
        }

        Assert.Empty(Enumerable.Range(100, 25).Append(1).Except(started));
        Assert.Distinct(started);
    }

    [Fact]
    public void CancellationById_FindsAJobThatIsBeingRescheduled()
    {
        using var scene = new QueueScene(new() { Latency = TimeSpan.FromMilliseconds(20) });
        for (var lead = 0; lead < 400; lead += 10)
        {
            scene.Enqueue(""","id":"ada","delay":"1h" """);
            var through = 1 + (lead / 10 % 3);
            var move = scene.Store.Begin(2, () => scene.CallAsync(Reschedule, """{"id":"ada","delay":"2h"}""", through: 2));
            scene.Store.World.RunFor(TimeSpan.FromMilliseconds(lead));

            Assert.Equal("""{"count":1}""", scene.Try(Cancel, """{"id":"ada"}""", through));

            scene.Store.RunUntil(() => move.IsCompleted);
            Assert.True(move.Exception?.InnerException is null or StoreException { Code: ErrorCode.NotFound });
            Assert.Empty(scene.Dump());
        }
    }

    [Fact]
    public void JobOfADeadWorker_CountsAsDue_ButARenewedOneDoesNot()
    {
        using var scene = new QueueScene(new());
        scene.Enqueue();
        scene.Enqueue();
        var renewal = ReceiptOf(scene.Claim("""{"limit":2,"visibility":"10s"}""")[0]);

        for (var i = 0; i < 6; i++)
        {
            scene.Store.World.RunFor(TimeSpan.FromSeconds(5));
            scene.Call<AttemptAnswer>(Renew, renewal);
        }

        var counts = scene.Count();
        Assert.Equal((1, 1, 20), (counts.Due, counts.Running, counts.OldestAge.Seconds));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(null)]
    public void FullDisk_RefusesNewJobs_AndLetsTheQueueDrain(int? buckets)
    {
        using var scene = new QueueScene(new() { BucketCount = buckets });
        PutUntimed(scene, [2, 3, 4]);
        scene.Enqueue(""","id":"ada" """);
        for (var free = 4L << 30; scene.Try(Enqueue, """{"value":1}""", through: 1, queue: "other") != nameof(ErrorCode.DiskFull); free -= free / 5)
        {
            foreach (var disk in scene.Store.Numbers.Select(scene.Store.DiskOf))
            {
                disk.ForeignBytes = disk.CapacityBytes - disk.UsedBytes - free;
            }

            scene.Store.World.RunFor(TimeSpan.FromSeconds(2));
        }

        for (var i = 0; i < 4; i++)
        {
            var receipt = ReceiptOf(Assert.Single(scene.Claim(through: 1 + (i % 3), key: i % 2 == 0 ? $"claim-{i}" : null)));
            scene.Call<AttemptAnswer>(Renew, receipt);
            scene.Call<AttemptAnswer>(Release, receipt);
            scene.Call<AttemptAnswer>(Complete, ReceiptOf(Assert.Single(scene.Claim())));
        }

        Assert.DoesNotContain(scene.Dump(), static record => record.StartsWith(QueueScene.Name, StringComparison.Ordinal));
    }

    [Fact]
    public void BacklogShare_StaysWithinItsMemory_AndReturnsItToTheLastQueues()
    {
        const int memory = 1 << 20;
        var share = new BacklogShare(static () => memory);
        var held = new long[300];
        List<LinkedListNode<Action>> members = [];
        foreach (var queue in Enumerable.Range(0, held.Length))
        {
            members.Add(share.Join(() => held[queue] = Math.Min(held[queue], share.BytesOfEach)));
            held[queue] = share.BytesOfEach;
            Assert.InRange(held.Sum(), 1, memory);
        }

        members.Skip(1).ToList().ForEach(share.Leave);

        Assert.Equal(memory / 2, share.BytesOfEach);
    }

    private static string ReceiptOf(ClaimedJob job) => $$"""{"key":"{{PercentEncoding.Encode(job.Key.Bytes.Span)}}"}""";

    private static Operation Job(string key, int value) => KeyspaceCalls.PutOf(key, $$"""{"value":{{value}}}""");

    private static void PutUntimed(QueueScene scene, int[] values) =>
        Commit(scene, [.. values.Select(static value => Job($"{QueueScene.Name}/@queue/waiting/0-{QueueKeys.TokenFrom([(byte)value])}", value))]);

    private static void Commit(QueueScene scene, Operation[] puts) =>
        Assert.Equal(WriteStatus.Applied, scene.Store.Execute(2, new CommitRequest(new Transaction([], [.. puts]), default)).Result.Status);
}
