using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis.Statistics;

/// <summary>Computes exact latency percentiles, without sampling, for each second of a run and each kind of operation.</summary>
internal static class LatencyStatistics
{
    /// <summary>Latency by the second in which operations were sent.</summary>
    /// <param name="logs">The operation logs of the clients.</param>
    /// <param name="end">The time at which the clients stopped. Later operations are ignored.</param>
    public static IReadOnlyList<LatencySecond> BySecond(IReadOnlyList<OperationLog> logs, TimeSpan end)
    {
        var seconds = Enumerable.Range(0, (int)Math.Ceiling(end.TotalSeconds)).Select(_ => (Latencies: new List<long>(), Failed: new int[1])).ToArray();
        foreach (var log in logs)
        {
            for (var i = 0; i < log.Count; i++)
            {
                ref readonly var record = ref log[i];
                if (record.BeginTime >= end)
                {
                    continue;
                }

                var second = seconds[(int)record.BeginTime.TotalSeconds];
                if (record.IsAnswered)
                {
                    second.Latencies.Add(record.End - record.Begin);
                }
                else
                {
                    second.Failed[0]++;
                }
            }
        }

        return [.. seconds.Select(second => Summarize(second.Latencies, second.Failed[0]))];
    }

    /// <summary>Latency by kind of operation.</summary>
    /// <param name="logs">The operation logs of the clients.</param>
    /// <param name="end">The time at which the clients stopped. Later operations are ignored.</param>
    public static IReadOnlyList<OperationSummary> ByKind(IReadOnlyList<OperationLog> logs, TimeSpan end) =>
        [.. new (string Name, WorkKind[] Kinds)[]
        {
            ("get", [WorkKind.Get]),
            ("put", [WorkKind.Put]),
            ("cas", [WorkKind.PutIfAbsent, WorkKind.SwapRevision, WorkKind.SwapValue]),
            ("delete", [WorkKind.Delete]),
            ("transaction", [WorkKind.PutPair, WorkKind.Move]),
        }.Select(row => Summarize(row.Name, row.Kinds, logs, end))];

    private static LatencySecond Summarize(List<long> latencies, int failed)
    {
        latencies.Sort();
        return new LatencySecond(latencies.Count, failed, Percentile(latencies, 0.5), Percentile(latencies, 0.99), Percentile(latencies, 1));
    }

    private static OperationSummary Summarize(string name, WorkKind[] kinds, IReadOnlyList<OperationLog> logs, TimeSpan end)
    {
        var latencies = new List<long>();
        var (rejected, unknown, failed) = (0L, 0L, 0L);
        foreach (var log in logs)
        {
            for (var i = 0; i < log.Count; i++)
            {
                ref readonly var record = ref log[i];
                if (record.BeginTime >= end || !kinds.Contains(record.Kind))
                {
                    continue;
                }

                rejected += record.Status is WorkStatus.Rejected or WorkStatus.Missing ? 1 : 0;
                unknown += record.Status == WorkStatus.Unknown ? 1 : 0;
                failed += record.Status == WorkStatus.Failed ? 1 : 0;
                if (record.IsAnswered)
                {
                    latencies.Add(record.End - record.Begin);
                }
            }
        }

        latencies.Sort();
        return new OperationSummary(
            name, latencies.Count, rejected, unknown, failed, Percentile(latencies, 0.5), Percentile(latencies, 0.99), Percentile(latencies, 1));
    }

    // Nearest-rank percentile: the smallest value with at least this fraction of the values at or below it.
    private static TimeSpan Percentile(List<long> sorted, double share) =>
        sorted.Count == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(sorted[Math.Max((int)Math.Ceiling(share * sorted.Count), 1) - 1]);
}
