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
    public Task FillAsync() => Parallel.ForAsync(0, count / Batch, Writers, (batch, _) => CommitAsync(
        batch, i => Operation.Put($"members/@doc/{i:D8}", Encoding.UTF8.GetBytes($$"""{"Email":"{{i}}@x","Team":"t{{i % 100}}","Visits":{{i}}}"""))));

    /// <summary>Waits for the build of an index beside a writer, whose first error ends the program.</summary>
    public async Task BuildAsync()
    {
        var (watch, members) = (Stopwatch.StartNew(), await OpenAsync());
        var (build, writes) = (members.WaitForIndexesAsync(), 0);
        for (; !build.IsCompleted; writes++)
        {
            await members.UpdateAsync($"{Random.Shared.Next(count):D8}", member => member with { Team = $"t{Random.Shared.Next(100)}" });
            await Task.Delay(20);
        }

        await build;
        var entries = 0L;
        foreach (var team in Enumerable.Range(0, 100))
        {
            entries += await members.By("team").Equal($"t{team}").CountAsync();
        }

        Console.WriteLine($"built {entries} entries in {watch.Elapsed.TotalSeconds:F0} s, beside {writes} updates");
    }

    public async Task MeasurePageAsync()
    {
        var members = await OpenAsync();
        var page = await Loads.MedianAsync(
            600, i => members.By("team").Equal($"t{i % 100}").AtLeast(Random.Shared.Next(count / 2)).PageAsync(20).AsTask());
        Console.WriteLine($"page of 20: {page.TotalMilliseconds:F2} ms");
    }

    /// <summary>Leaves the deleted keys of as many jobs in batches, which is much faster than running them.</summary>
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
        var cold = await Loads.MedianAsync(30, _ => queue.ProcessDueAsync((_, _) => Task.CompletedTask), prepare: () => queue.EnqueueAsync(1).AsTask());
        using var stop = new CancellationTokenSource();
        var worker = queue.ProcessAsync((_, _) => Task.FromResult(started.Release()), stop.Token);
        var warm = await Loads.MedianAsync(300, _ => Task.WhenAll(queue.EnqueueAsync(1).AsTask(), started.WaitAsync()));
        await stop.CancelAsync();
        await worker;
        Console.WriteLine($"job of a running worker: {warm.TotalMilliseconds:F2} ms");
        Console.WriteLine($"job after a scan from the head: {cold.TotalMilliseconds:F2} ms");
    }

    private Task<DocumentCollection<Member>> OpenAsync() => store.OpenCollectionAsync<Member>(
        "members", indexes => indexes.Index("team", member => member.Team, member => member.Visits));

    private async ValueTask CommitAsync(int batch, Func<int, Operation> write) =>
        await store.CommitAsync(new Transaction([], [.. Enumerable.Range(batch * Batch, Batch).Select(write)])).ThrowIfNotApplied();
}
