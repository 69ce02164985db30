using System.Globalization;
using System.Net;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using OrleansStore.Client;
using OrleansStore.Queues;

namespace OrleansStore.Integration;

/// <summary>The manual's workers in Python and TypeScript share a queue with one in .NET.</summary>
[Trait("Category", "Slow")]
public sealed class QueueWorkerTests : IDisposable
{
    private const int Amount = 7;
    private const int MaxBacklog = 12;

    private readonly TestFolder _folder = new();
    private int _enqueued;
    private int _completedInDotNet;

    public void Dispose() => _folder.Dispose();

    [ProgramFact("python3", "node", "tsc")]
    public async Task Workers_PayEachJobOnce_WhileTheyAndADatacenterDie_AndTheKeyspaceDoubles()
    {
        await using var cluster = await OrleansProcesses.StartAsync(_ => "--buckets 2");
        await WriteWorkersAsync(cluster);
        using var store = new HttpStore(
            new StoreClientOptions { Endpoints = [.. cluster.Clients.Select(client => client.Address)], Timeout = TimeSpan.FromSeconds(60) });
        var payouts = store.Queue<Payout>("payouts");

        // Each worker dies within a job.
        await using (StartPython())
        await using (StartTypeScript())
        {
            await EnqueueAsync(payouts, seconds: 4);
            await EnqueueAsync(payouts, seconds: 4);
            await Until.TrueAsync("both jobs are claimed", async () => (await payouts.GetStatisticsAsync()) is { Waiting: 0 });
        }

        using var stopping = new CancellationTokenSource();
        await using var python = StartPython();
        await using var typeScript = StartTypeScript();
        var dotNet = payouts.ProcessAsync(PayAsync, new() { VisibilityTimeout = TimeSpan.FromSeconds(10) }, stopping.Token);
        try
        {
            await FeedUntilAllHaveWorkedAsync(store, payouts);
            var split = await cluster.Clients[1].SendAsync("POST", "/v1/split?buckets=4");
            Assert.True(split.Status == HttpStatusCode.OK, split.Body);

            // All workers use the first datacenter until it fails.
            await cluster[0].KillAsync();
            await FeedUntilAllHaveWorkedAsync(store, payouts);
            cluster.Start(0);
            await FeedUntilAsync(store, payouts, "the keyspace has doubled", async () =>
                await cluster.Clients[1].TrySendAsync("GET", "/v1/split") is { Status: HttpStatusCode.OK } answer && IsDoubled(answer));
            await FeedUntilAllHaveWorkedAsync(store, payouts);
            await Until.TrueAsync("the queue is empty", async () => (await store.CountAsync("paid/")).Count == _enqueued
                && await payouts.GetStatisticsAsync() is { Waiting: 0, Running: 0, Dead: 0 });
        }
        finally
        {
            await stopping.CancelAsync();
            await dotNet;
        }

        var paid = await store.ScanAsync(ScanOptions.OfPrefix("paid/") with { IncludeValues = true }).ToListAsync();
        Assert.Equal(Enumerable.Repeat($"{Amount}", _enqueued), paid.Select(item => item.GetText()));
    }

    private static bool IsDoubled(Answer split) => split["buckets"] == "4";

    private async Task PayAsync(Job<Payout> job, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromSeconds(job.Value.Seconds), cancellationToken);
        await job.CompleteAsync(tx => tx.Increment($"paid/{job.Value.Account}", job.Value.Amount), cancellationToken);
        Interlocked.Increment(ref _completedInDotNet);
    }

    private async Task EnqueueAsync(JobQueue<Payout> payouts, double seconds) =>
        await payouts.EnqueueAsync(new Payout((_enqueued++).ToString(CultureInfo.InvariantCulture), Amount, seconds));

    private Task FeedUntilAllHaveWorkedAsync(IStore store, JobQueue<Payout> payouts)
    {
        var before = Progress();
        return FeedUntilAsync(store, payouts, "each worker has completed further jobs", () =>
            Task.FromResult(Progress().Zip(before).All(static counts => counts.First >= counts.Second + 3)));
    }

    private async Task FeedUntilAsync(IStore store, JobQueue<Payout> payouts, string condition, Func<Task<bool>> check) =>
        await Until.TrueAsync(condition, async () =>
        {
            // A backlog gives jobs to every worker, whichever is first in the line of waiting claims.
            var room = (int)Math.Max(0, MaxBacklog - _enqueued + (await store.CountAsync("paid/")).Count);
            await Task.WhenAll([Task.Delay(100), .. Enumerable.Range(0, room).Select(_ => EnqueueAsync(payouts, seconds: 0.1))]);
            return await check();
        });

    private int[] Progress() => [CountCompleted("python.log"), CountCompleted("typescript.log"), Volatile.Read(ref _completedInDotNet)];

    private int CountCompleted(string log) => File.Exists(_folder.Child(log)) ? File.ReadLines(_folder.Child(log)).Count() : 0;

    private ProgramRun StartPython() => new(_folder.Path, "sh", "-c", "no_proxy=127.0.0.1 exec python3 worker.py >> python.log");

    private ProgramRun StartTypeScript() => new(_folder.Path, "sh", "-c", "exec node worker.mjs >> typescript.log");

    /// <summary>Writes the programs of the manual, with the addresses of this store.</summary>
    private async Task WriteWorkersAsync(ProcessGroup cluster)
    {
        var page = Regex.Replace(
            (await File.ReadAllTextAsync(Repository.PathOf("infra/docs/guides/queue-workers.md"))).ReplaceLineEndings("\n"),
            @"127\.0\.0\.1:510([123])",
            address => cluster.Clients[address.Groups[1].Value[0] - '1'].Address.Authority);
        foreach (var file in (string[])["worker.py", "worker.mts"])
        {
            await File.WriteAllTextAsync(_folder.Child(file), page.Split($" file={file}\n")[1].Split("```")[0]);
        }

        await ProgramRun.SucceedAsync(_folder.Path, "tsc", "--strict", "--module", "nodenext", "worker.mts");
    }

    private sealed record Payout(
        [property: JsonPropertyName("account")] string Account, [property: JsonPropertyName("amount")] int Amount,
        [property: JsonPropertyName("seconds")] double Seconds);
}
