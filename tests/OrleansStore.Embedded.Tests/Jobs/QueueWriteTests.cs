using System.Text;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Jobs;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Contract.Jobs.QueueAction;

namespace OrleansStore.Embedded.Tests.Jobs;

/// <summary>Crosses every write on a queue with retries, splits, outcome queries, restores and wrong clocks.</summary>
[Trait("Category", "Simulation")]
public sealed class QueueWriteTests
{
    /// <summary>The writes. RECEIPT stands for the key of a running job, and WAITING for that of a delayed one.</summary>
    private static readonly Write[] Writes =
    [
        new(Enqueue, """{"value":2,"delay":"1h"}"""),
        new(Enqueue, """{"value":2,"id":"free"}"""),
        new(Enqueue, """{"value":2,"id":"ada"}""", IsRejected: true),
        new(Claim, """{"limit":3,"visibility":"1h"}"""),
        new(Claim, """{"limit":100,"visibility":"1h","wait":"30s"}"""),
        new(Complete, """{"key":"RECEIPT"}"""),
        new(Complete, """{"key":"RECEIPTx"}""", IsRejected: true),
        new(Fail, """{"key":"RECEIPT","error":"no paper"}"""),
        new(Fail, """{"key":"RECEIPT","error":"no paper","permanent":true}"""),
        new(Release, """{"key":"RECEIPT"}"""),
        new(Cancel, """{"key":"WAITING"}"""),
        new(Cancel, """{"id":"ada"}"""),
        new(Cancel, """{"id":"bob"}""", IsRejected: true),
        new(Cancel, """{"state":"due"}"""),
        new(Retry, """{"key":"WAITING"}"""),
        new(Retry, """{"state":"delayed"}"""),
        new(Reschedule, """{"id":"ada","delay":"2h"}"""),
        new(Reschedule, """{"id":"bob","delay":"2h"}""", IsRejected: true),
        new(PutSchedule, """{"every":"2h","value":2}"""),
        new(DeleteSchedule, ""),
    ];

    public static TheoryData<int?> BucketCounts => [4, null];

    [Fact]
    public void Table_HasEveryWrite() =>
        Assert.Equal(Enum.GetValues<QueueAction>().Where(static action => action is >= Enqueue and not Renew), Writes.Select(each => each.Action).Distinct());

    [Theory, MemberData(nameof(BucketCounts))]
    public void Repetition_GetsTheFirstAnswer_AndChangesNothing_AlsoAfterASplitAndARestart(int? buckets)
    {
        using var scene = new QueueScene(new() { BucketCount = buckets });
        var sent = Writes.Select((write, i) => Send(scene, write, i)).ToList();
        foreach (var each in sent)
        {
            // The queue now has what the first attempt has missed, and lacks what it has found.
            Call(scene, each.Queue, Cancel, """{"state":"waiting"}""");
            Call(scene, each.Queue, Enqueue, """{"value":3,"id":"bob"}""");
            Call(scene, each.Queue, Enqueue, """{"value":3,"delay":"1h"}""");
            Call(scene, each.Queue, PutSchedule, """{"every":"3h","value":3}""");
        }

        var before = scene.Dump();
        Assert.All(sent, each => Assert.Equal(each.Answer, each.Repeat(scene, through: 2)));
        if (buckets is not null)
        {
            scene.Store.Run(1, () => scene.Store[1].Splits.SplitAsync("default", 8, false, default));
            scene.Store.RunUntil(() => scene.Store.Running.All(number => scene.Store[number].Splits.Describe("default").Buckets == 8));
        }

        scene.Store.Stop();
        scene.Store.Numbers.ToList().ForEach(number => scene.Store.Start(number));
        scene.Store.AwaitReady();

        Assert.All(sent, each => Assert.Equal(each.Answer, each.Repeat(scene, through: 3)));
        Assert.Equal(before.Order(), scene.Dump().Order());
    }

    [Theory, MemberData(nameof(BucketCounts))]
    public void ConcurrentAttempts_GetTheSameAnswer(int? buckets)
    {
        using var scene = new QueueScene(new() { BucketCount = buckets });
        foreach (var (i, write) in Writes.Index().Where(static each => !each.Item.IsRejected))
        {
            var request = Prepare(scene, write, i);

            var attempts = scene.Store.Numbers
                .Select(number => scene.Store.Begin(number, () => scene.CallAsync(write.Action, request.Body, number, request.Id, request.Queue))).ToList();

            Assert.Single(attempts.Select(attempt => Convert.ToBase64String(QueueJson.Write(scene.Store.Finish(attempt)))).Distinct());
        }
    }

    [Theory, MemberData(nameof(BucketCounts))]
    public void OutcomeQuery_IsRight_AndStopsALateAttempt(int? buckets)
    {
        using var scene = new QueueScene(new() { BucketCount = buckets });
        foreach (var (i, write) in Writes.Index())
        {
            var late = Prepare(scene, write, i) with { Id = $"late-{i}" };
            var before = scene.Dump();
            Assert.Equal(OutcomeStatus.NeverApplied, late.Query(scene));
            Assert.Equal(nameof(ErrorCode.RequestExpired), late.Repeat(scene, through: 1));
            Assert.Equal(before, scene.Dump());

            var sent = late with { Id = $"sent-{i}" };
            sent.Repeat(scene, through: 1);
            Assert.Equal((write, write.IsRejected ? OutcomeStatus.Rejected : OutcomeStatus.Applied), (write, sent.Query(scene)));
        }
    }

    [Fact]
    public void OtherRequestUnderTheSameId_IsRefused()
    {
        using var scene = new QueueScene(new());
        scene.Call<EnqueueAnswer>(Enqueue, """{"value":1}""", key: "a");

        Assert.Equal(nameof(ErrorCode.IdempotencyMismatch), scene.Try(Enqueue, """{"value":2}""", through: 2, "a"));
        Assert.Equal(nameof(ErrorCode.IdempotencyMismatch), scene.Try(Cancel, """{"state":"due"}""", through: 2, "a"));
        Assert.Equal(1, scene.Count().Due);
    }

    [Fact]
    public void KeyOfAnHourAgo_IsRefused()
    {
        using var scene = new QueueScene(new());
        var requests = Writes.Select((write, i) => Prepare(scene, write, i)).ToList();

        AssertTooOld(scene, requests, scene.Store.World.UtcNow.AddHours(-1));
    }

    [Fact]
    public void Restore_ListsItsQueues_RefusesOlderKeys_AndRepeatsTheTokenOfASchedule()
    {
        var targets = new Dictionary<string, IBackupTarget> { ["main"] = new MemoryBackupTarget() };
        using var scene = new QueueScene(new() { Backup = new BackupOptions { Targets = targets } });
        var requests = Writes.Select((write, i) => Prepare(scene, write, i)).ToList();
        var next = scene.Call<ScheduleEntry>(PutSchedule, """{"every":"30s","value":1}""").Next;
        var backup = Finish(scene.Store.Execute(1, new CreateBackupRequest("main"))).Backup!.Value;
        var made = scene.Store.World.UtcNow;
        var original = Assert.Single(scene.Claim("""{"wait":"1m"}"""));

        Finish(scene.Store.Execute(1, new RestoreRequest(new RestoreSpec(backup) { Keyspace = "default", As = "copy" })));

        scene.Keyspace = "copy";
        var listed = (QueuesAnswer)scene.Store.Execute(2, QueueRequests.Of(new(ListQueues, "", new QueueQuery())), "copy");
        Assert.Equal(requests.Select(static each => each.Queue).Append(QueueScene.Name).Order(StringComparer.Ordinal), listed.Items);
        AssertTooOld(scene, requests, made);
        var again = Assert.Single(scene.Claim());
        Assert.Equal((original.Token, next, next), (again.Token, original.ScheduledFor, again.ScheduledFor));

        OperationStatus Finish(OperationStatus operation)
        {
            while (operation.Ended is null)
            {
                operation = scene.Store.Execute(1, new GetOperationRequest(operation.Id, TimeSpan.FromSeconds(5)));
            }

            Assert.Null(operation.Error);
            return operation;
        }
    }

    [Theory]
    [InlineData(30)]
    [InlineData(-30)]
    public void DatacenterWithAWrongClock_UsesTheTimeOfTheStore(int days)
    {
        using var scene = new QueueScene(new());
        var requests = Writes.Select((write, i) => Prepare(scene, write, i)).ToList();
        scene.Enqueue(""","delay":"7d" """);
        scene.Enqueue();
        var receipt = Assert.Single(scene.Claim("""{"visibility":"1h","maxAttempts":1}""")).Key;
        scene.Call<ScheduleEntry>(PutSchedule, """{"every":"1d","value":1}""");

        // The first claim arrives before the datacenter has compared its clock with any other.
        scene.Store.Kill(3);
        scene.Store.Cut(3);
        scene.Store.Start(3);
        scene.Store.ProcessOf(3).Skew = TimeSpan.FromDays(days);
        scene.Store.RunUntil(() => scene.Store.Find(3) is not null);
        var early = scene.Store.Begin(3, () => scene.CallAsync(Claim, "", through: 3));
        scene.Store.Heal(3);

        Assert.Empty(((ClaimAnswer)scene.Store.Finish(early)).Jobs);
        Assert.Empty(scene.Claim("""{"wait":"2s"}""", through: 3));
        Assert.Equal(new QueueAnswer(QueueScene.Name, 0, 1, 1, 0, TimeSpan.Zero), scene.Count(through: 3));
        var deadline = scene.Call<AttemptAnswer>(Renew, $$"""{"key":"{{PercentEncoding.Encode(receipt.Bytes.Span)}}"}""", through: 3).At;
        Assert.InRange((QueueKeys.ToDate(deadline!.Value) - scene.Store.World.UtcNow).TotalMinutes, 59, 60);
        Assert.All(requests, each => Assert.Equal(each.Write.IsRejected && each.Write.Action != Enqueue, !each.Repeat(scene, through: 3).StartsWith('{')));
        var wrongDay = scene.Store.World.UtcNow.AddDays(days);
        Assert.DoesNotMatch($"{wrongDay:yyyy}-?{wrongDay:MM}-?{wrongDay:dd}T", string.Join(' ', scene.Dump()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TimeOfTheCaller_CountsOnlyInAStoreForTests(bool isForTests)
    {
        using var scene = new QueueScene(new() { Router = new() { AllowsTestTime = isForTests } });
        scene.Enqueue(""","delay":"30s" """);

        var near = scene.Try(Claim, $$"""{"limit":0,"now":"{{scene.Store.World.UtcNow.AddSeconds(40):O}}"}""", through: 1);
        var far = scene.Try(Claim, """{"now":"2100-01-01T00:00:00Z"}""", through: 1);

        Assert.Equal((isForTests, isForTests ? 0 : 1), (near.Contains("\"due\":true", StringComparison.Ordinal), scene.Count().Delayed));
        Assert.Equal(isForTests, far != nameof(ErrorCode.BadRequest));
    }

    [Fact]
    public void RequestFromBeforeTheUpgrade_IsNotAppliedTwice_AndAnOutcomeQueryCannotTell()
    {
        using var scene = new QueueScene(new() { Program = ProgramRelease.Oldest });
        var sent = Writes.Where(static write => write is { Action: not (Claim or PutSchedule), IsRejected: false }
                && !write.Body.Contains("state", StringComparison.Ordinal))
            .Select((write, i) => Send(scene, write, i)).ToList();
        var before = scene.Dump();

        AssertRepeated();
        scene.Store.Numbers.ToList().ForEach(number => scene.Store.Upgrade(number, ProgramRelease.Current));
        scene.Store.World.RunFor(TimeSpan.FromSeconds(5));
        scene.Store[1].Uplink.FinalizeUpgrade();
        scene.Store.RunUntil(() => scene.Store.Numbers.All(number => scene.Store[number].Uplink.FeatureFloor == FeatureLevels.Intents));
        AssertRepeated();

        void AssertRepeated()
        {
            const string ended = """{"state":"ended"}""";
            Assert.All(sent, each => Assert.Equal(each.Write.Action is Fail or Release ? ended : each.Answer, each.Repeat(scene, through: 2)));
            Assert.All(sent, each => Assert.Equal(OutcomeStatus.Expired, each.Query(scene)));
            Assert.Equal(nameof(ErrorCode.IdempotencyMismatch), (sent[0] with { Body = """{"value":3}""" }).Repeat(scene, through: 3));
            Assert.Equal(before, scene.Dump());
        }
    }

    private static void AssertTooOld(QueueScene scene, List<Request> requests, DateTimeOffset made)
    {
        var before = scene.Dump();
        foreach (var (i, request) in requests.Index())
        {
            var time = $"{made.ToUnixTimeMilliseconds():x12}";
            var old = request with { Id = $"{time[..8]}-{time[8..]}-7000-8000-{i:x12}" };
            Assert.Equal((request.Write, nameof(ErrorCode.RequestExpired)), (request.Write, old.Repeat(scene, through: 2)));
        }

        Assert.Equal(before, scene.Dump());
    }

    private static object Call(QueueScene scene, string queue, QueueAction action, string body) =>
        scene.Store.Run(1, () => scene.CallAsync(action, body, through: 1, key: null, queue));

    /// <summary>Fills a new queue with a running, a delayed and five due jobs, and a schedule.</summary>
    private static Request Prepare(QueueScene scene, Write write, int number)
    {
        var queue = $"q{number}";
        Call(scene, queue, Enqueue, """{"value":1}""");
        var receipt = ((ClaimAnswer)Call(scene, queue, Claim, """{"visibility":"1h"}""")).Jobs[0].Key;
        Call(scene, queue, Enqueue, """{"value":1,"id":"ada","delay":"1h"}""");
        var waiting = ((JobsAnswer)Call(scene, queue, ListJobs, "")).Items[0].Key;
        for (var i = 0; i < 5; i++)
        {
            Call(scene, queue, Enqueue, $$"""{"value":1,"id":"{{i}}"}""");
        }

        Call(scene, queue, PutSchedule, """{"every":"1h","value":1}""");
        var body = write.Body.Replace("RECEIPT", PercentEncoding.Encode(receipt.Bytes.Span), StringComparison.Ordinal)
            .Replace("WAITING", PercentEncoding.Encode(waiting.Bytes.Span), StringComparison.Ordinal);
        return new Request(write, queue, body, $"id-{number}");
    }

    private static Request Send(QueueScene scene, Write write, int number)
    {
        var request = Prepare(scene, write, number);
        return request with { Answer = request.Repeat(scene, through: 1) };
    }

    private sealed record Write(QueueAction Action, string Body, bool IsRejected = false);

    private sealed record Request(Write Write, string Queue, string Body, string Id, string? Answer = null)
    {
        public string Repeat(QueueScene scene, int through) => scene.Try(Write.Action, Body, through, Id, Queue);

        /// <summary>Asks with the key that the request names, or else with the prefix of the queue.</summary>
        public OutcomeStatus Query(QueueScene scene)
        {
            var named = Body.Contains("\"key\"", StringComparison.Ordinal) ? QueueCall.ReadBody(Write.Action, Encoding.UTF8.GetBytes(Body)) : null;
            var key = (named as ReceiptBody)?.Key ?? (named as FailBody)?.Key ?? (named as SelectionBody)?.Key ?? StoreKey.FromText($"{Queue}/@queue/");
            return scene.Store.Execute(3, new GetOutcomeRequest(key, RequestId.ForKey(Id), firstSent: null)).Result.Status;
        }
    }
}
