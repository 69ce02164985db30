using System.Globalization;
using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Jobs;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads.Operator;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Jobs;

/// <summary>Enqueues, runs, abandons, cancels and retries the jobs of one queue through all datacenters, beside a schedule.</summary>
/// <remarks>Each job has a serial as its value, and its completion increments a counter with that serial.</remarks>
internal sealed class SimJobs(SimCluster cluster) : SimUser(cluster)
{
    private const string Keyspace = "jobs";
    private const string Queue = "work";
    private const string Tick = "tick";
    private const int MaxJobs = 400;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly SortedSet<int> _acknowledged = [];
    private readonly SortedSet<int> _cancelled = [];
    private readonly SortedSet<int> _perhapsCancelled = [];
    private readonly SortedDictionary<long, string> _ticks = [];
    private WallTime _firstTick;
    private int _serials;
    private int _requests;

    // A bucket that has forgotten an id applies its request again.
    private bool RemembersIds => !Cluster.Faults.Uses(SimFeatures.ShortRetention) && !Cluster.Faults.ClocksAreWrong;

    public override void Prepare()
    {
        var spec = new KeyspaceWish(Keyspace) { Buckets = Cluster.Grows ? null : 4 };
        Cluster.Machines.PutKeyspace(Cluster.Faults.Uses(SimFeatures.Policies) ? spec with { Policy = new SimPolicies(Cluster).Draw().Policy } : spec);
        var schedule = new ScheduleBody(JsonSerializer.SerializeToElement(0), Every: Interval);
        _firstTick = Await("store a schedule", () => CallAsync<ScheduleEntry>(QueueAction.PutSchedule, schedule, Tick)).Next;
    }

    public override void Finish()
    {
        Await("delete a schedule", async () =>
        {
            await CallAsync<SelectionAnswer>(QueueAction.DeleteSchedule, new QueueQuery(), Tick);
            return await CallAsync<SchedulesAnswer>(QueueAction.ListSchedules, new QueueQuery()) is { Items: [] } none ? none : null;
        });
        var records = Await("list its jobs", () => ScanAsync($"{Queue}/@queue/")).Where(static record => !record.Key.GetText().Contains("/ids/")).ToList();
        var serials = records.Select(static record => JobRecord.TryParse(record.Value.Span)!.Value.GetInt32()).Where(static serial => serial > 0).ToList();
        CheckOutcomes(serials);

        // Only claims that wait run from now on, so the watches and the timers of the silos must find every job. A wrong clock can delay a job for days.
        var far = Cluster.Faults.ClocksAreWrong ? _firstTick + TimeSpan.FromDays(4000) : default(WallTime?);
        for (var end = World.Time + TimeSpan.FromSeconds(120); Await("count its jobs", CountAsync) is var left && left.Due + left.Delayed + left.Running > 0;)
        {
            Require(World.Time < end, VerifiedProperty.Jobs, $"a live worker leaves {left}");
            far += TimeSpan.FromMinutes(1);
            Await("serve a claim", async () =>
            {
                var answer = await ClaimAsync(new ClaimBody(Limit: 100, Wait: TimeSpan.FromSeconds(2), Now: far));
                await Task.WhenAll((answer?.Jobs ?? []).Select(CompleteAsync));
                return answer;
            });
        }

        var dead = Await("list its dead jobs", () => ScanAsync($"{Queue}/@queue/dead/"));
        CheckOutcomes([.. dead.Select(static record => JobRecord.TryParse(record.Value.Span)!.Value.GetInt32())]);
        Cluster.Reached("jobs audited");
    }

    protected override Task WorkAsync() => Task.WhenAll(
        RepeatAsync(200, EnqueueAsync), RepeatAsync(400, EnqueueAsync), RepeatAsync(200, RunAsync), RepeatAsync(400, RunAsync), RepeatAsync(900, RunAsync),
        RepeatAsync(700, SteerAsync));

    private Task<QueueAnswer?> CountAsync() => CallAsync<QueueAnswer>(QueueAction.Count, new QueueQuery());

    /// <summary>Checks that each job has one outcome: it is still stored, or was completed once, or was cancelled.</summary>
    private void CheckOutcomes(List<int> stored)
    {
        var done = Await("list its results", () => ScanAsync("done/"))
            .ToLookup(static record => Parse(record.Key.GetText()["done/".Length..]), static record => Parse(record.GetText()));
        for (var serial = 1; serial <= _serials; serial++)
        {
            var (records, completions, isCancelled) = (stored.Count(each => each == serial), done[serial].Sum(), _cancelled.Contains(serial));
            var outcomes = records + completions + (isCancelled ? 1 : 0);
            Require(
                outcomes == 1 || (outcomes == 0 && (!_acknowledged.Contains(serial) || _perhapsCancelled.Contains(serial))),
                VerifiedProperty.Jobs,
                $"the job {serial} has {records} records and {completions} completions, and was {(isCancelled ? "" : "not ")}cancelled");
        }

        static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    private async Task EnqueueAsync()
    {
        if (_serials >= MaxJobs)
        {
            return;
        }

        var serial = ++_serials;
        var body = new EnqueueBody(
            JsonSerializer.SerializeToElement(serial), Next(4) == 0 ? World.Milliseconds(2_000) : null, Id: Next(3) == 0 ? $"i{Next(3)}" : null);
        var answers = await CallTwiceAsync<EnqueueAnswer>(QueueAction.Enqueue, body);
        Cluster.Reached("job sent twice", answers.Count(static answer => answer.Added) == 2);
        Cluster.Reached("job merged by its id", answers.Exists(static answer => !answer.Added));
        _ = answers.Exists(static answer => answer.Added) && _acknowledged.Add(serial);
    }

    private async Task RunAsync()
    {
        var claim = new ClaimBody(
            Limit: 1 + Next(4), Wait: Next(3) == 0 ? null : World.Milliseconds(1_000), Visibility: TimeSpan.FromSeconds(1 + Next(2)),
            TimeLimit: Next(4) == 0 ? TimeSpan.FromSeconds(2) : null, MaxAttempts: 3, RetryDelay: TimeSpan.FromMilliseconds(100), Busy: Next(4) == 0);
        var answer = await ClaimAsync(claim);
        Cluster.Reached("job run alone", answer is { Alone: true });
        await Task.WhenAll((answer?.Jobs ?? []).Select(async job =>
        {
            await World.Delay(World.Milliseconds(Next(4) == 0 ? 3_000 : 100));
            await (Next(3) == 0 ? CallAsync<AttemptAnswer>(QueueAction.Renew, new ReceiptBody(job.Key)) : Task.CompletedTask);
            await (Next(8) switch
            {
                0 => Task.CompletedTask,
                1 => CallTwiceAsync<AttemptAnswer>(QueueAction.Release, new ReceiptBody(job.Key)),
                2 or 3 => CallTwiceAsync<AttemptAnswer>(QueueAction.Fail, new FailBody(job.Key, "failed", Permanent: Next(4) == 0)),
                _ => CompleteAsync(job),
            });
        }));
    }

    /// <summary>A schedule moves past the clock that fires it, so its jobs were all added in different intervals.</summary>
    private async Task<ClaimAnswer?> ClaimAsync(ClaimBody claim)
    {
        var answer = await CallAsync<ClaimAnswer>(QueueAction.Claim, claim);
        foreach (var job in (answer?.Jobs ?? []).Where(static job => job.Id == Tick))
        {
            var interval = (QueueKeys.ToWall(job.EnqueuedAt) - _firstTick).Ticks / Interval.Ticks;
            _ticks.TryAdd(interval, job.Token);
            Require(_ticks[interval] == job.Token, VerifiedProperty.Jobs, $"the time {interval} of a schedule has two jobs");
            Cluster.Reached("schedule fired");
        }

        return answer;
    }

    private async Task CompleteAsync(ClaimedJob job)
    {
        var counter = StoreKey.FromText($"done/{job.Value}");
        var completion = new Transaction([Guard.Exists(job.Key)], [Operation.Delete(job.Key), Operation.Increment(counter, 1)]);
        var status = (await CallAsync(() => new CommitRequest(completion, default))).Result?.Status;
        Cluster.Reached("late completion refused", status == WriteStatus.PreconditionFailed);
    }

    private async Task SteerAsync()
    {
        var state = ((string[])["waiting", "running", "dead"])[Next(3)];
        if (state == "dead" && Next(2) == 0)
        {
            Cluster.Reached("dead jobs retried", await CallAsync<SelectionAnswer>(QueueAction.Retry, new SelectionBody(State: state)) is { Count: > 0 });
        }
        else if (await CallAsync<JobsAnswer>(QueueAction.ListJobs, new QueueQuery(state, Limit: 3)) is { Items: [.., var job] })
        {
            if (state != "running" && Next(2) == 0)
            {
                await CallTwiceAsync<SelectionAnswer>(QueueAction.Reschedule, new SelectionBody(job.Key, Delay: World.Milliseconds(1_000)));
                return;
            }

            _perhapsCancelled.Add(job.Value.GetInt32());
            var isCancelled = await CallTwiceAsync<SelectionAnswer>(QueueAction.Cancel, new SelectionBody(job.Key)) is [_, ..];
            Cluster.Reached("running job cancelled", isCancelled && state == "running");
            _ = isCancelled && _cancelled.Add(job.Value.GetInt32());
        }
    }

    /// <summary>Makes a request, often a second time under the same id, as a client does whose answer is late or lost.</summary>
    private async Task<List<T>> CallTwiceAsync<T>(QueueAction action, object body)
        where T : class
    {
        var identity = RemembersIds && Next(2) == 0 ? new RequestIdentity(RequestId.ForKey($"request-{++_requests}")) : default;
        var first = CallAsync<T>(action, body, identity: identity);
        await (identity == default || Next(2) == 0 ? first : World.Delay(World.Milliseconds(500)));
        var second = identity == default ? null : await CallAsync<T>(action, body, identity: identity);
        return [.. new[] { await first, second }.OfType<T>()];
    }

    private async Task<T?> CallAsync<T>(QueueAction action, object body, string schedule = "", RequestIdentity identity = default)
        where T : class => (T?)await CallAsync(() => QueueRequests.Of(new QueueCall(action, Queue, body, schedule), identity));

    /// <summary>Makes a request in a random datacenter. Returns the default value if it gets no result.</summary>
    private async Task<T?> CallAsync<T>(Func<StoreRequest<T>> request)
    {
        var (result, context) = (default(T), new RequestContext(TimeSpan.FromMilliseconds(500 + Next(4_000)), Insider));
        await TryAsync(
            async store => result = await (await store.OpenKeyspaceAsync(Keyspace, default)).ExecuteAsync(request(), context, default),
            ErrorCode.LockLost, ErrorCode.NotFound);
        return result;
    }

    private async Task<List<StoreRecord>?> ScanAsync(string prefix) =>
        await CallAsync(() => new ScanPageRequest(new ScanRequest(NamespaceId.Default, StoreKey.FromText(prefix).Bytes, limit: ScanRequest.MaxLimit)))
            is { Status: ReadStatus.Found, Next: null } page ? [.. page.Records] : null;

    private T Await<T>(string what, Func<Task<T?>> attempt)
        where T : class
    {
        for (var end = World.Time + TimeSpan.FromSeconds(90); ; World.RunFor(TimeSpan.FromSeconds(0.3)))
        {
            if (Cluster.Machines.Finish(World.Outside.Start(attempt)) is { } result)
            {
                return result;
            }

            Require(World.Time < end, VerifiedProperty.Liveness, $"a healthy store does not {what}");
        }
    }
}
