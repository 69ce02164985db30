using System.Globalization;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests.Jobs;

[Trait("Category", "Quick")]
public sealed class ScheduleTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    // In node-cron, a job was skipped when the clocks went forward, and ran twice when they went back. In Nomad, it could run in a loop then.
    // In cron-plus and node-cron, frequent jobs paused in the repeated hour, or ended there. Croner skipped a day whose midnight does not exist.
    [Theory]
    [InlineData("30 2 * * *", "America/New_York", "2021-03-13T00:00Z", "03-13 07:30, 03-14 07:00, 03-15 06:30")]
    [InlineData("30 1 * * *", "America/New_York", "2021-11-06T00:00Z", "11-06 05:30, 11-07 05:30, 11-08 06:30")]
    [InlineData("*/30 * * * *", "Europe/London", "2025-10-26T00:10Z", "10-26 00:30, 10-26 01:00, 10-26 01:30, 10-26 02:00")]
    [InlineData("* * * * * *", "America/Los_Angeles", "2015-11-01T08:59:58Z", "11-01 08:59, 11-01 09:00, 11-01 09:00")]
    [InlineData("0 0 * * *", "America/Santiago", "2024-09-06T12:00Z", "09-07 04:00, 09-08 04:00, 09-09 03:00")]
    [InlineData("45 1 * * *", "Australia/Lord_Howe", "2024-04-05T00:00Z", "04-05 14:45, 04-06 14:45, 04-07 15:15")]
    [InlineData("30 1 * * *", "Europe/Dublin", "2025-10-25T12:00Z", "10-26 00:30, 10-27 01:30")]
    [InlineData("0 0 12 ? * FRI#3", null, "2027-01-08T08:00Z", "01-15 12:00, 02-19 12:00")]
    [InlineData("0 0 12 * * 1-5", null, "2027-01-08T13:00Z", "01-11 12:00, 01-12 12:00")]
    [InlineData(" 0\t7 * *  mon-FRI\n", null, "2027-01-08T08:00Z", "01-11 07:00, 01-12 07:00")]
    [InlineData("@daily", "UTC", "2028-02-28T08:00Z", "02-29 00:00, 03-01 00:00")]
    public async Task Cron_FiresOnceForEachTime(string cron, string? zone, string start, string expected)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.Parse(start, CultureInfo.InvariantCulture));
        var queue = _store.Queue<int>("jobs", clock);
        List<string> times = [];
        for (var next = (await queue.ScheduleAsync("tick", cron, 1, zone)).Next; times.Count <= expected.Count(',');)
        {
            clock.SetUtcNow(next.AddMilliseconds(-1));
            Assert.Equal(0, await DrainAsync(queue));
            clock.SetUtcNow(next);
            Assert.Equal(1, (await Task.WhenAll(DrainAsync(queue), DrainAsync(queue), DrainAsync(queue))).Sum() + await DrainAsync(queue));
            times.Add(next.ToString("MM-dd HH:mm", CultureInfo.InvariantCulture));
            next = Assert.Single((await queue.ListSchedulesAsync()).Items).Next;
        }

        Assert.Equal(expected, string.Join(", ", times));
    }

    // In Cyphertite, a job that had been kept waiting for days then ran hundreds of times. In Honeydew, a restart began a delay again.
    [Fact]
    public async Task MissedTimes_FireOnce_EvenIfTheProgramDeclaresTheScheduleAgain()
    {
        var clock = new FakeTimeProvider();
        var queue = _store.Queue<int>("jobs", clock);
        await queue.ScheduleAsync("tick", TimeSpan.FromHours(1), 1);
        clock.Advance(TimeSpan.FromHours(100.5));

        Assert.Equal(clock.Start.AddHours(1), (await queue.ScheduleAsync("tick", TimeSpan.FromHours(1), 2)).Next);

        Assert.Equal(1, await queue.ProcessDueAsync((job, _) => throw new PermanentJobException($"{job.Id} {job.Value}")));
        Assert.Equal(0, await DrainAsync(queue));
        Assert.EndsWith("tick 2", Assert.Single((await queue.ListDeadLettersAsync()).Items).Error, StringComparison.Ordinal);
        Assert.Equal(new JobSchedule("tick", null, null, TimeSpan.FromHours(1), clock.Start.AddHours(101)), (await queue.ListSchedulesAsync()).Items[0]);
        clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(1, await DrainAsync(queue));
        Assert.Equal((true, false), (await queue.UnscheduleAsync("tick"), await queue.UnscheduleAsync("tick")));
    }

    [Theory]
    [InlineData("0 7 * * *", "UTC", 1)]
    [InlineData("0  7 * * *", null, 1)]
    [InlineData("0 0 7 ? * SUN-SAT", "Etc/UTC", 1)]
    [InlineData("0 7,19 * * *", null, 1)]
    [InlineData("0 8 * * *", null, 0)]
    public async Task Declaration_KeepsADueTime_IfItHasThatTimeToo(string cron, string? zone, int jobs)
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2030, 1, 5, 6, 0, 0, TimeSpan.Zero));
        var queue = _store.Queue<int>("jobs", clock);
        var due = (await queue.ScheduleAsync("tick", "0 7 * * *", 1)).Next;
        clock.Advance(TimeSpan.FromMinutes(61));

        await queue.ScheduleAsync("tick", cron, 1, zone);

        List<DateTimeOffset?> times = [];
        await queue.ProcessDueAsync(async (job, _) => times.Add(job.ScheduledFor));
        Assert.Equal(Enumerable.Repeat<DateTimeOffset?>(due, jobs), times);
    }

    [Fact]
    public async Task Declaration_RepairsATimeThatAWrongClockHasSet()
    {
        var clock = new FakeTimeProvider();
        var (right, ahead) = (_store.Queue<int>("jobs", clock), _store.Queue<int>("jobs", new FakeTimeProvider(clock.Start.AddYears(1))));
        await ahead.ScheduleAsync("cron", "0 * * * *", 1);
        await ahead.ScheduleAsync("interval", TimeSpan.FromHours(1), 1);

        Assert.Equal(clock.Start.AddHours(1), (await right.ScheduleAsync("cron", "0 * * * *", 1)).Next);
        Assert.Equal(clock.Start.AddHours(1), (await right.ScheduleAsync("interval", TimeSpan.FromHours(1), 1)).Next);
    }

    // In Bull, a delayed job that a handler had added did not run.
    [Fact]
    public async Task IdleWorker_RunsANewSchedule_AndTheDelayedJobThatItAdds()
    {
        var queue = _store.Queue<int>("jobs");
        await using var worker = RunningWorker.Start(queue, (job, stop) => job.CompleteAsync(
            tx =>
            {
                tx.Put($"ran/{job.Value}", "yes");
                queue.In(tx).Enqueue(job.Value + 1, TimeSpan.FromMilliseconds(300));
            },
            stop));

        await queue.ScheduleAsync("a/b c", TimeSpan.FromSeconds(1), 1);

        await Until.TrueAsync("both jobs have run", async () => await _store.GetTextAsync("ran/2") is not null);
    }

    [Theory]
    [InlineData("0 7 * *", null, "five fields")]
    [InlineData("61 7 * * *", null, "Minutes")]
    [InlineData("0 0 30 2 *", null, "no time")]
    [InlineData("0 7 1 * MON", null, "both the day")]
    [InlineData("0 12 * * ? *", null, "'0 12 * * ?'")]
    [InlineData("cron(0 18 ? * MON-FRI *)", null, "'0 18 ? * MON-FRI'")]
    [InlineData("0 12 * * * 2030", null, "year")]
    [InlineData("0 0 12 * * ? *", null, "'0 0 12 * * ?'")]
    [InlineData("0 0 12 ? * 2-6", null, "MON-FRI")]
    [InlineData("0 12 ? * 6L", null, "names")]
    [InlineData("? 12 * * *", null, "Only a day")]
    [InlineData("CRON_TZ=Europe/Paris 0 7 * * *", null, "'zone'")]
    [InlineData("0 7 * * * Europe/Paris", null, "'zone'")]
    [InlineData("@every 1h", null, "'every'")]
    [InlineData("H 7 * * *", null, "cron")]
    [InlineData("0 7 * * *", "Europe/Atlantis", "time zone")]
    [InlineData("0 7 * * *", "europe/paris", "time zone")]
    [InlineData("0 7 * * *", "Europe/../UTC", "time zone")]
    [InlineData("0 7 * * *", "Europe", "time zone")]
    public async Task InvalidSchedule_IsRefusedWithItsCause(string cron, string? zone, string cause)
    {
        var refusal = await Assert.ThrowsAsync<ArgumentException>(async () => await _store.Queue<int>("jobs").ScheduleAsync("a", cron, 1, zone));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await _store.DumpAsync());
    }

    [Fact]
    public async Task BrokenSchedules_KeepNoJobFromRunning()
    {
        var queue = _store.Queue<int>("jobs");
        await _store.PutTextAsync("jobs/@queue/schedules/a", "no JSON").ThrowIfNotApplied();
        await _store.PutTextAsync("jobs/@queue/schedules/b", """{"id":"b","value":1,"next":"2000-01-01T00:00:00Z","cron":"* * * * *","zone":"Mars"}""")
            .ThrowIfNotApplied();
        await queue.EnqueueAsync(1);

        Assert.Equal(1, await DrainAsync(queue));
    }

    private static Task<int> DrainAsync(JobQueue<int> queue) => queue.ProcessDueAsync((_, _) => Task.CompletedTask);
}
