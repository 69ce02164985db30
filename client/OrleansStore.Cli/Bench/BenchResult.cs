using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Bench;

/// <summary>The results of a benchmark.</summary>
/// <param name="Plan">The settings of the run.</param>
/// <param name="Tally">The sum of the counters of all callers.</param>
/// <param name="Counted">The time from the end of the warm-up to the last answer.</param>
/// <param name="ProcessorTime">The processor time that this process used, including the warm-up.</param>
/// <param name="WasStopped">Whether the run was stopped early.</param>
internal sealed record BenchResult(BenchPlan Plan, BenchTally Tally, TimeSpan Counted, TimeSpan ProcessorTime, bool WasStopped)
{
    private static readonly string[] Unavailable =
        [BenchReply.NotConnected, BenchReply.NoAnswer,
            .. new[] { ErrorCode.Unavailable, ErrorCode.Throttled, ErrorCode.DiskFull, ErrorCode.MemoryFull }.Select(Failures.NameOf)];

    /// <summary>All operations that were served.</summary>
    public LatencyHistogram Latency { get; } = Sum(Tally);

    public double OperationsPerSecond => Counted > TimeSpan.Zero ? Latency.Count / Counted.TotalSeconds : 0;

    /// <summary>The processor time that this process used per operation, in microseconds.</summary>
    public double ProcessorMicroseconds => Tally.Finished > 0 ? ProcessorTime.TotalMicroseconds / Tally.Finished : 0;

    /// <summary>Whether anything failed.</summary>
    public bool HasErrors => Tally.ErrorCount + Tally.WarmUpErrors > 0;

    /// <summary>Whether every request failed because the store was unreachable or temporarily refused requests.</summary>
    public bool WasUnavailable => Latency.Count == 0 && Tally.ErrorCount > 0 && Tally.Errors.Keys.All(Unavailable.Contains);

    private static LatencyHistogram Sum(BenchTally tally)
    {
        var all = new LatencyHistogram();
        all.Add(tally.Gets);
        all.Add(tally.Puts);
        all.Add(tally.CompareAndSets);
        return all;
    }
}
