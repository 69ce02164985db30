using System.Diagnostics;

namespace OrleansStore.Documents.Benchmarks;

/// <summary>The loads of one side. Each checks the answers that it gets.</summary>
internal sealed class Workload(ISide side, int documents)
{
    private const int ManyCallers = 64;
    private const int QueryCallers = 16;
    private const int PageSize = 20;
    private const int MaxWaitingJobs = 1000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxDrainTime = TimeSpan.FromMinutes(2);

    private int _inserted;

    private int AnyNumber => Random.Shared.Next(documents);

    public async Task LoadAsync()
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ManyCallers };
        await Parallel.ForAsync(0, documents, options, async (number, _) => await side.InsertAsync(User.Create(number)));
        await side.FinishLoadingAsync();
    }

    /// <summary>Runs a load, and returns its operations per second.</summary>
    public async Task<double> MeasureAsync(string load, TimeSpan duration)
    {
        var clock = Stopwatch.StartNew();
        var count = await (load switch
        {
            "get" => RepeatAsync(ManyCallers, duration, () => GetAsync(AnyNumber)),
            "unique" => RepeatAsync(ManyCallers, duration, () => FindByEmailAsync(AnyNumber)),
            "page" => RepeatAsync(QueryCallers, duration, async () => Expect(PageSize, (await side.ListBestAsync(User.TeamOf(AnyNumber), PageSize)).Count)),
            "count" => RepeatAsync(QueryCallers, duration, async () => Expect(documents / User.Teams, await side.CountAsync(User.TeamOf(AnyNumber)))),
            "update" => RepeatAsync(ManyCallers, duration, () => side.UpdateAsync(User.IdOf(AnyNumber), static user => user with { Score = user.Score + 1 })),
            "insert" => RepeatAsync(ManyCallers, duration, InsertAsync),
            "insert-1" => RepeatAsync(callers: 1, duration, InsertAsync),
            "job" => RunJobsAsync(duration),
            _ => throw new ArgumentException($"There is no load '{load}'.", nameof(load)),
        });
        return count / clock.Elapsed.TotalSeconds;
    }

    private static async Task<long> RepeatAsync(int callers, TimeSpan duration, Func<Task> operation)
    {
        var (clock, count) = (Stopwatch.StartNew(), 0L);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(async () =>
        {
            while (clock.Elapsed < duration)
            {
                await operation();
                Interlocked.Increment(ref count);
            }
        })));
        return count;
    }

    private static void Expect<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new InvalidOperationException($"The answer was '{actual}' instead of '{expected}'.");
        }
    }

    private async Task GetAsync(int number) => Expect(User.EmailOf(number), (await side.GetAsync(User.IdOf(number)))?.Email);

    private async Task FindByEmailAsync(int number) => Expect(User.IdOf(number), (await side.FindByEmailAsync(User.EmailOf(number)))?.Id);

    // New documents join teams of their own, so that the counts of the others stay.
    private Task InsertAsync() =>
        side.InsertAsync(User.Create(documents + Interlocked.Increment(ref _inserted)) with { Team = $"new-{AnyNumber % User.Teams}" });

    /// <summary>Enqueues jobs beside a worker, and ends when it has completed all of them.</summary>
    private async Task<long> RunJobsAsync(TimeSpan duration)
    {
        using var stop = new CancellationTokenSource();
        using var timeout = new CancellationTokenSource(duration + MaxDrainTime);
        var waiting = 0;
        var worker = side.WorkAsync(ManyCallers, () => Interlocked.Decrement(ref waiting), stop.Token);
        var count = await RepeatAsync(ManyCallers, duration, async () =>
        {
            await DrainAsync(MaxWaitingJobs);
            Interlocked.Increment(ref waiting);
            await side.EnqueueAsync(AnyNumber);
        });
        await DrainAsync(0);
        await stop.CancelAsync();
        await worker;
        return count;

        async Task DrainAsync(int maxWaiting)
        {
            while (Volatile.Read(ref waiting) > maxWaiting && !worker.IsCompleted)
            {
                await Task.Delay(PollInterval, timeout.Token);
            }
        }
    }
}
