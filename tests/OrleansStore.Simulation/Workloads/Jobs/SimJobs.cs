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
using OrleansStore.Storage.Testing;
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
    private readonly SortedDictionary<WallTime, (string Token, DateTimeOffset AddedAt)> _ticks = [];
    private WallTime _firstTick;
    private int _serials;
    private int _requests;

    // A bucket that has forgotten an id applies its request again.
    private bool RemembersIds => !Cluster.Faults.Uses(SimFeatures.ShortRetention) && !Cluster.Faults.ClocksAreWrong;

    // The clocks of a majority are right, and a bucket with several voters has no other leader.
    private bool KnowsTheTime => !Cluster.Faults.ClocksAreFastAtFirst && !(Cluster.Faults.ClocksAreDaysOff && Cluster.Faults.Uses(SimFeatures.Policies));

    public override ClusterSettings Configure(ClusterSettings settings) => settings with { Router = settings.Router with { AllowsTestTime = !KnowsTheTime } };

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

        // Only claims that wait run from now on, so the watches and the timers of the silos must find every job. A wrong time can delay a job for days.
        var far = KnowsTheTime ? default(WallTime?) : _firstTick + TimeSpan.FromDays(4000);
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

    protected override Task WorkAsync()
    {
        if (Cluster.Faults.ClocksAreDaysOff)
        {
            World.After(World.Milliseconds(1_000), RestartWithAWrongClock);
        }

        return Task.WhenAll(
            RepeatAsync(200, EnqueueAsync), RepeatAsync(400, EnqueueAsync), RepeatAsync(200, RunAsync), RepeatAsync(400, RunAsync), RepeatAsync(900, RunAsync),
            RepeatAsync(700, SteerAsync));
    }

    /// <summary>A running process follows a jump of its clock only after a minute, which is longer than most runs.</summary>
    private void RestartWithAWrongClock()
    {
        if (Cluster.IsHostile && Cluster.Any() is { IsReady: true, IsStopping: false, IsPaused: false } victim
            && Cluster.Datacenters.All(each => each.Home != victim.Home || each == victim))
        {
            Cluster.Datacenters.ToList().ForEach(each => each.SetWallError(TimeSpan.FromDays(each == victim ? 30 - (60 * Next(2)) : 0)));
            victim.Crash(CrashLoss.Nothing);
            victim.Start();
            Cluster.Reached("queue beside a wrong clock");
        }
    }

    /// <summary>Checks a time that is seconds from now. The clocks of a run differ by less than a minute, unless one is days off.</summary>
    private void CheckTime(WallTime time, string what) => Require(
        !KnowsTheTime || (QueueKeys.ToDate(time) - World.UtcNow).Duration() < TimeSpan.FromHours(1),
        VerifiedProperty.Jobs,
        $"{what} has the time {time} at {World.UtcNow:O}");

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

    /// <summary>Claims jobs. A repetition may lack jobs that have expired meanwhile, but has no others.</summary>
    private async Task<ClaimAnswer?> ClaimAsync(ClaimBody claim)
    {
        var answers = (await CallTwiceAsync<ClaimAnswer>(QueueAction.Claim, claim)).OrderByDescending(static each => each.Jobs.Count).ToList();
        if (answers is [var all, { Jobs: [_, ..] repeated }])
        {
            Require(!repeated.ExceptBy(all.Jobs.Select(static job => job.Key), static job => job.Key).Any(), VerifiedProperty.Jobs, "a claim has two answers");
            Cluster.Reached("claim repeated");
        }

        foreach (var job in answers is [var first, ..] ? first.Jobs : [])
        {
            CheckTime(QueueKeys.TimeOf(new QueueKeys(Queue).Running, job.Key), $"the claim of the job {job.Value}");
            if (job.ScheduledFor is { } time)
            {
                // A second job for a time would have the same token, but was added at another moment.
                _ticks.TryAdd(time, (job.Token, job.EnqueuedAt));
                Require(_ticks[time] == (job.Token, job.EnqueuedAt), VerifiedProperty.Jobs, $"the time {time} of a schedule has two jobs");
                Cluster.Reached("schedule fired");
            }
        }

        return answers.FirstOrDefault();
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
            CheckTime(job.At, $"the {state} job {job.Value}");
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
        List<T> answers = [.. new[] { await first, second }.OfType<T>()];
        Require(
            action == QueueAction.Claim || answers.Distinct().Count() <= 1, VerifiedProperty.Jobs, $"a request got {string.Join(" and ", answers)}");
        return answers;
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
}
