using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Bench;

/// <summary>Writes the results of a benchmark.</summary>
internal static class BenchReport
{
    public static void Write(CliSession session, BenchResult result)
    {
        var plan = result.Plan;
        var output = new BenchOutput(
            Mix: ChoiceOf<BenchMix>.WordOf(plan.Mix),
            Driver: ChoiceOf<BenchDriverKind>.WordOf(plan.Driver),
            Endpoints: plan.Endpoints.Select(static endpoint => endpoint.GetLeftPart(UriPartial.Authority)),
            Callers: plan.Callers,
            Connections: plan.Connections,
            Keys: plan.KeyCount,
            Distribution: ChoiceOf<KeyDistribution>.WordOf(plan.Distribution),
            ValueBytes: plan.ValueBytes,
            Ratio: plan.Mix == BenchMix.Mixed ? plan.ReadRatio : null,
            Seed: plan.Seed,
            Seconds: Math.Round(result.Counted.TotalSeconds, 3),
            StoppedEarly: result.WasStopped,
            Operations: result.Latency.Count,
            OperationsPerSecond: Math.Round(result.OperationsPerSecond, 1),
            ToolProcessorUs: Math.Round(result.ProcessorMicroseconds, 2),
            LatencyMs: Rows(result).Where(static row => row.Histogram.Count > 0).ToDictionary(static row => row.Name, static row => Summarize(row.Histogram)),
            Conflicts: result.Tally.Conflicts,
            Errors: result.Tally.Errors,
            WarmUpErrors: result.Tally.WarmUpErrors,
            FileMebibytesPerSecond: plan.UsesFiles ? Math.Round(result.OperationsPerSecond * plan.ValueBytes / (1 << 20), 2) : null);
        session.WriteResult(output, BenchJson.Default.BenchOutput, Lines(result, output));
    }

    private static List<string> Lines(BenchResult result, BenchOutput output)
    {
        var table = new TextTable("latency in ms", "#count", "#mean", "#p50", "#p90", "#p99", "#p99.9", "#max");
        foreach (var (name, row) in output.LatencyMs)
        {
            table.Add(name, $"{row.Count:N0}", $"{row.Mean:F2}", $"{row.P50:F2}", $"{row.P90:F2}", $"{row.P99:F2}", $"{row.P999:F2}", $"{row.Max:F2}");
        }

        var errors = output.Errors.Select(static error => $"{error.Value:N0} {error.Key}")
            .Concat(output.WarmUpErrors > 0 ? [$"{output.WarmUpErrors:N0} during the warm-up"] : []);
        string[] conflicts = result.Plan.Mix == BenchMix.Cas ? [$"conflicts: {output.Conflicts:N0}"] : [];
        string[] throughput = output.FileMebibytesPerSecond is { } rate ? [$"{rate:N2} MiB/s of files"] : [];
        return
        [
            $"{output.Mix}: {output.Callers} callers on {output.Connections} connections to {string.Join(", ", output.Endpoints)} ({output.Driver}); "
                + $"{output.Keys:N0} keys, {output.Distribution}; values of {output.ValueBytes:N0} bytes",
            $"{result.OperationsPerSecond:N0} operations/s: {output.Operations:N0} in {result.Counted.TotalSeconds:F2} s"
                + $"{(result.WasStopped ? ", stopped early" : "")}; this tool used {result.ProcessorMicroseconds:F1} us of processor time per operation",
            .. throughput,
            "",
            .. table.Lines(),
            "",
            .. conflicts,
            $"errors: {string.Join(", ", errors.DefaultIfEmpty("none"))}",
        ];
    }

    private static LatencyOutput Summarize(LatencyHistogram histogram) => new(
        histogram.Count,
        histogram.Mean.TotalMilliseconds,
        histogram.Percentile(0.5).TotalMilliseconds,
        histogram.Percentile(0.9).TotalMilliseconds,
        histogram.Percentile(0.99).TotalMilliseconds,
        histogram.Percentile(0.999).TotalMilliseconds,
        histogram.Max.TotalMilliseconds);

    // Operations get separate rows only if the workload has more than one kind.
    private static IEnumerable<(string Name, LatencyHistogram Histogram)> Rows(BenchResult result) => result.Plan.Mix == BenchMix.Mixed
        ? [("all", result.Latency), ("get", result.Tally.Gets), ("put", result.Tally.Puts)]
        : [("all", result.Latency)];
}
