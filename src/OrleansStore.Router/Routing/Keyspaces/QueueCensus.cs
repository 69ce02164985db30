using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Counts the jobs of all queues for the metrics, so that these do not depend on a worker. It reads the nearest replicas.</summary>
/// <remarks>The first reachable voter of the registry's bucket counts a keyspace. Not safe for concurrent use.</remarks>
internal sealed class QueueCensus(KeyspaceDirectory directory)
{
    private const int MaxReportedQueues = 1000;

    // Counting takes at most one part in so many of the time.
    private const int PauseFactor = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // It is also the interval for keyspaces without queues, whose buckets should be able to rest.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(5);

    private static readonly RequestContext Context = KeyspaceQueues.Background with { Timeout = TimeSpan.FromSeconds(30) };

    private SortedDictionary<string, (MonotonicTime Next, List<QueueFigures> Figures)> _keyspaces = new(StringComparer.Ordinal);

    public Worker Start(WorkGroup work) => work.Start("queue-counts", new Pacing(Interval, Interval), CountAsync);

    /// <summary>Counts the keyspaces that are due, and returns the pause until the next round.</summary>
    public async Task<TimeSpan> CountAsync(CancellationToken stopping)
    {
        var environment = directory.Default.Environment;
        var (started, counted) = (environment.Now, new SortedDictionary<string, (MonotonicTime, List<QueueFigures> Figures)>(StringComparer.Ordinal));
        foreach (var router in directory.Names.Select(directory.Find).OfType<KeyspaceRouter>().Where(IsCountedHere))
        {
            var name = router.Routes.Name;
            if (!_keyspaces.TryGetValue(name, out var last) || started >= last.Next || router.QueueNames.WasUsed)
            {
                router.QueueNames.WasUsed = false;
                last = await TryCountAsync(router, stopping) is not { } figures ? (started, [])
                    : (figures.Count > 0 || router.IsDefault ? started : started + MaxInterval, figures);
            }

            counted.Add(name, last);
        }

        (_keyspaces, environment.Queues.Figures) = (counted, [.. counted.Values.SelectMany(static each => each.Figures)]);
        return TimeSpan.FromTicks(Math.Clamp((environment.Now - started).Ticks * PauseFactor, Interval.Ticks, MaxInterval.Ticks));
    }

    private static bool IsCountedHere(KeyspaceRouter router) => router.Environment.KnowsBuckets
        && router.Map.SilosOf(router.BucketOf(new StoreKey(NamespaceId.System, QueueRegistry.Prefix))).ToArray()
            .FirstOrDefault(router.Environment.Client.IsReachable) == router.Environment.Local;

    /// <summary>Returns null if the keyspace does not serve now. Its series then end, and other metrics report the cause.</summary>
    private static async Task<List<QueueFigures>?> TryCountAsync(KeyspaceRouter router, CancellationToken stopping)
    {
        var sums = new SortedDictionary<string, QueueFigures>(StringComparer.Ordinal);
        try
        {
            for (var scan = QueueRegistry.ScanOf("", "").At(ReadConsistency.Eventual); scan is not null;)
            {
                var page = await router.Scanner.ScanAsync(scan, Context, stopping);
                foreach (var entry in page.Status == ReadStatus.Found ? page.Records : throw RecordFailures.Of(page.Status))
                {
                    var figures = await MeasureAsync(router, entry, stopping);
                    sums[figures.Queue] = sums.TryGetValue(figures.Queue, out var sum) ? Add(sum, figures) : figures;
                }

                scan = page.Next is { } next ? scan.ContinueAt(next) : null;
            }
        }
        catch (StoreException error) when (error.IsTransient || !router.Exists)
        {
            return null;
        }

        return [.. sums.Values.Take(MaxReportedQueues)];
    }

    private static async Task<QueueFigures> MeasureAsync(KeyspaceRouter router, StoreRecord entry, CancellationToken stopping)
    {
        var steps = new QueueSteps(router.Queues, new QueueKeys(QueueRegistry.NameOf(entry)), Context, stopping) { IsSurvey = true };
        var label = string.Join('/', steps.Keys.Name.Split('/').SkipWhile(static segment => segment.StartsWith('~')));
        if (await steps.FindFirstAsync(steps.Keys.All) is null)
        {
            await router.QueueNames.RemoveIfUnusedAsync(entry, stopping);
            return new(router.Routes.Name, label, 0, 0, 0, 0, TimeSpan.Zero, TimeSpan.Zero);
        }

        var now = await steps.ReadClockAsync();
        var counts = await QueueCounts.MeasureAsync(steps, now);
        var delay = await QueueCounts.MeasureScheduleDelayAsync(steps, now);
        return new(router.Routes.Name, label, counts.Due, counts.Delayed, counts.Running, counts.Dead, counts.OldestAge, delay);
    }

    private static QueueFigures Add(QueueFigures left, QueueFigures right) => new(
        left.Keyspace, left.Queue, left.Due + right.Due, left.Delayed + right.Delayed, left.Running + right.Running, left.Dead + right.Dead,
        left.OldestAge > right.OldestAge ? left.OldestAge : right.OldestAge,
        left.ScheduleDelay > right.ScheduleDelay ? left.ScheduleDelay : right.ScheduleDelay);
}
