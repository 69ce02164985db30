using System.Collections.Concurrent;
using OrleansStore.Client;
using OrleansStore.Queues;
using static OrleansStore.Integration.EighthRelease.ReleasedValues;

namespace OrleansStore.Integration.EighthRelease;

/// <summary>Runs the jobs that the packages of release 0.8 left in every state. Each must run once, with its id and the right attempt.</summary>
/// <param name="store">A client with the default settings.</param>
/// <param name="web">A client that writes names in camel case.</param>
internal sealed class ReleasedJobs(HttpStore store, HttpStore web)
{
    private const string OddId = "report {7}/é 100%";

    // Each job that is due, with the number of its next attempt.
    private static readonly string[] Due =
    [
        .. Enumerable.Range(0, 40).Select(i => $"waiting {i}: 1"),
        "large: 1", "traced: 1", "with id: 1", "revived: 1", "failed once: 2", "failed twice: 3", "claimed: 2",
    ];

    private readonly IStore _shop = store.InKeyspace("shop");
    private readonly JobQueue<Mail> _mails = store.InKeyspace("shop").Queue<Mail>("mails");

    public async Task CheckAsync()
    {
        await CheckDueJobsAsync();
        await CheckDeadLettersAsync();
        await CheckDelaysAsync();
        Same("charges", await DrainAsync(_shop.Queue<Payment>("{billing}/charges"), job => $"{job.Value}"), Sort(Payment.All.Select(each => $"{each}")));
        var reminders = web.InKeyspace("tenants").Namespace("acme").Queue<Mail>("reminders");
        Assert.Equal([MailOf("acme").Text, MailOf("globex").Text], await DrainAsync(reminders, job => job.Value.Text));
    }

    private static Mail MailOf(string name) => new(name, name == "large" ? new string('x', 100_000) : $"Dear {name}, 日本");

    private static List<string> Sort(IEnumerable<string> texts) => [.. texts.Order(StringComparer.Ordinal)];

    private static async Task<List<string>> DrainAsync<T>(JobQueue<T> queue, Func<Job<T>, string> describe)
    {
        var ran = new ConcurrentQueue<string>();
        for (var i = 0; i < 2; i++)
        {
            await queue.ProcessDueAsync((job, _) =>
            {
                ran.Enqueue(describe(job));
                return Task.CompletedTask;
            });
        }

        return Sort(ran);
    }

    // The claim of the worker that died has ended, so its job may count as waiting or as running.
    private async Task<string> CountAsync() => await _mails.GetStatisticsAsync() is var all ? $"{all.Waiting + all.Running} open, {all.Dead} dead" : "";

    // Two workers share the queue. Each completion counts itself in the store.
    private async Task CheckDueJobsAsync()
    {
        Assert.Equal($"{Due.Length + 3} open, 2 dead", await CountAsync());
        Assert.False(await _mails.EnqueueAsync(MailOf("again"), id: OddId));
        Assert.False(await _mails.EnqueueAsync(MailOf("again"), id: "delayed-1"));

        var ran = new ConcurrentQueue<Job<Mail>>();
        using var stop = new CancellationTokenSource();
        var workers = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => _mails.ProcessAsync(RunAsync, new() { Concurrency = 3 }, stop.Token)));
        await Until.TrueAsync("the due jobs have run", () => Task.FromResult(ran.Count >= Due.Length || workers.IsCompleted), seconds: 120);
        await stop.CancelAsync();
        await workers;

        Assert.Equal(Sort(Due), Sort(ran.Select(job => $"{job.Value.To}: {job.Attempt}")));
        Assert.Distinct(ran.Select(job => job.Id));
        Assert.Equal(OddId, ran.Single(job => job.Value.To == "with id").Id);
        Assert.Equal(($"{Due.Length}", "3 open, 2 dead"), (await _shop.GetTextAsync("sent"), await CountAsync()));
        foreach (var job in ran)
        {
            Assert.Equal(MailOf(job.Value.To), job.Value);
            if (job.Attempt > 1 || job.Value.To == "revived")
            {
                // The last attempt under release 0.8 has stored this record.
                Assert.Equal(await store.InKeyspace("typed").GetTextAsync($"jobs/{job.Value.To}"), $"{job.Id} {job.EnqueuedAt:O}");
            }
        }

        async Task RunAsync(Job<Mail> job, CancellationToken token)
        {
            await job.CompleteAsync(tx => tx.Increment("sent"), token);
            ran.Enqueue(job);
        }
    }

    private async Task CheckDeadLettersAsync()
    {
        var letters = (await _mails.ListDeadLettersAsync()).Items;
        var (dead, unreadable) = (letters.Single(letter => letter.JobId == "dead-1"), letters.Single(letter => letter.JobId != "dead-1"));
        Assert.Equal((MailOf("dead"), 2, "InvalidOperationException: no paper for dead", 2027), (dead.Value, dead.Attempts, dead.Error, dead.FailedAt.Year));
        Assert.Equal((null, "\"no mail\""), (unreadable.Value, unreadable.Json));
        Assert.True(await _mails.RetryDeadLetterAsync(dead.Id));
        Assert.True(await _mails.DeleteDeadLetterAsync(unreadable.Id));
        Assert.Equal(["dead-1: 1"], await DrainAsync(_mails, job => $"{job.Id}: {job.Attempt}"));
    }

    private async Task CheckDelaysAsync()
    {
        foreach (var (minutes, want) in new[] { (-30, ""), (30, "delayed with id: 1, delayed: 1"), (90, "postponed: 2") })
        {
            var ran = await DrainAsync(_shop.Queue<Mail>("mails", new Ahead(Far.AddMinutes(minutes))), job => $"{job.Value.To}: {job.Attempt}");
            Assert.Equal(want, string.Join(", ", ran));
        }

        Assert.Equal("0 open, 0 dead", await CountAsync());
    }

    private sealed record Mail(string To, string Text);

    private sealed class Ahead(DateTimeOffset time) : TimeProvider
    {
        private readonly TimeSpan _lead = time - DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _lead;
    }
}
