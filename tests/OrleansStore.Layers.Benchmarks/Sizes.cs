using System.Diagnostics;
using System.Text;

namespace OrleansStore.Layers.Benchmarks;

/// <summary>Measures a collection with a number of documents, and a queue that has had as many jobs.</summary>
internal sealed class Sizes(IStore store, int count)
{
    private const int Batch = 125;

    private static readonly string[] States = ["waiting", "running"];
    private static readonly ParallelOptions Writers = new() { MaxDegreeOfParallelism = 8 };

    /// <summary>Writes the documents as plain records, before the collection has an index.</summary>
    public Task FillAsync() => Parallel.ForAsync(0, count / Batch, Writers, (batch, _) => CommitAsync(batch, i => PutOf(i, team: i % 100)));

    /// <summary>Waits for the build of an index beside writers of documents, whose first error ends the program.</summary>
    public async Task BuildAsync()
    {
        await WriteUntilAsync(Task.Delay(TimeSpan.FromSeconds(8)));
        var usual = await WriteUntilAsync(Task.Delay(TimeSpan.FromSeconds(8)));
        var (watch, members) = (Stopwatch.StartNew(), await OpenAsync());
        var during = await WriteUntilAsync(members.WaitForIndexesAsync());
        var entries = 0L;
        foreach (var team in Enumerable.Range(0, 100))
        {
            entries += await members.By("team").Equal($"t{team}").CountAsync();
        }

        Console.WriteLine($"built {entries} entries in {watch.Elapsed.TotalSeconds:F0} s; p99 of four writers: {during:F1} ms, and {usual:F1} ms before");
    }

    public async Task MeasurePageAsync()
    {
        var members = await OpenAsync();
        var page = await Loads.MedianAsync(
            600, i => members.By("team").Equal($"t{i % 100}").AtLeast(Random.Shared.Next(count / 2)).PageAsync(20).AsTask());
        Console.WriteLine($"page of 20: {page.TotalMilliseconds:F2} ms");
    }

    /// <summary>Leaves the deleted keys of as many jobs in batches, which is much faster than running them, and adds as many delayed ones.</summary>
    public async Task MeasureClaimAsync()
    {
        await Parallel.ForAsync(0, count / Batch, Writers, async (batch, _) =>
        {
            foreach (var state in States)
            {
                await CommitAsync(batch, i => Operation.Put($"jobs/@queue/{state}/20200101T000000.{i:D7}Z-{i:x40}", "{}"u8.ToArray()));
                await CommitAsync(batch, i => Operation.Delete($"jobs/@queue/{state}/20200101T000000.{i:D7}Z-{i:x40}"));
            }
        });
        var (queue, started) = (store.Queue<int>("jobs"), new SemaphoreSlim(0));
        await Parallel.ForAsync(0, count / Batch, Writers, (_, end) => queue.EnqueueManyAsync(new int[Batch], TimeSpan.FromDays(1), end));
        var counting = await Loads.MedianAsync(6, _ => queue.GetStatisticsAsync().AsTask());
        Console.WriteLine($"count of the delayed jobs: {counting.TotalMilliseconds:F2} ms");
        var cold = await Loads.MedianAsync(30, _ => queue.ProcessDueAsync((_, _) => Task.CompletedTask), prepare: () => queue.EnqueueAsync(1).AsTask());
        using var stop = new CancellationTokenSource();
        var worker = queue.ProcessAsync((_, _) => Task.FromResult(started.Release()), stop.Token);
        var warm = await Loads.MedianAsync(300, _ => Task.WhenAll(queue.EnqueueAsync(1).AsTask(), started.WaitAsync()));
        await stop.CancelAsync();
        await worker;
        Console.WriteLine($"job of a running worker: {warm.TotalMilliseconds:F2} ms");
        Console.WriteLine($"job after a scan from the head: {cold.TotalMilliseconds:F2} ms");
    }

    private static Operation PutOf(int i, int team) =>
        Operation.Put($"members/@doc/{i:D8}", Encoding.UTF8.GetBytes($$"""{"Email":"{{i}}@x","Team":"t{{team}}","Visits":{{i}}}"""));

    /// <summary>Returns the 99th percentile of the milliseconds of a put.</summary>
    private async Task<double> WriteUntilAsync(Task end)
    {
        var writers = await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            List<double> times = [];
            do
            {
                var start = Stopwatch.GetTimestamp();
                await store.CommitAsync(Transaction.Of(PutOf(Random.Shared.Next(count), Random.Shared.Next(100)))).ThrowIfNotApplied();
                times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }
            while (!end.IsCompleted);
            return times;
        }));
        await end;
        var all = writers.SelectMany(static times => times).Order().ToList();
        return all[all.Count * 99 / 100];
    }

    private Task<DocumentCollection<Member>> OpenAsync() => store.OpenCollectionAsync<Member>(
        "members", indexes => indexes.Index("team", member => member.Team, member => member.Visits));

    private async ValueTask CommitAsync(int batch, Func<int, Operation> write) =>
        await store.CommitAsync(new Transaction([], [.. Enumerable.Range(batch * Batch, Batch).Select(write)])).ThrowIfNotApplied();
}
