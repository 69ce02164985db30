using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Verification.Nemesis;

namespace OrleansStore.Cli.Verify;

/// <summary>Prints the result of a verification.</summary>
internal static class VerifyReport
{
    public static void Write(CliSession session, NemesisReport report, VerifyPlan plan) =>
        session.WriteResult(VerifyResults.ToOutput(report, plan), VerifyJson.Default.VerifyOutput, Lines(report, plan));

    private static List<string> Lines(NemesisReport report, VerifyPlan plan) =>
    [
        $"{report.Target}; {report.Options.Clients} clients, {LoadOf(report)}, {report.Worked.TotalSeconds:F0} s",
        "",
        .. ImpactTable(report).Lines(),
        "",
        .. OperationTable(report).Lines(),
        "",
        .. Findings(report).OfType<string>().Select(TerminalText.PlainLines),
        $"again: {plan.Command}",
        report.Verdict,
    ];

    /// <summary>Describes what was checked and what was found. A finding that does not apply to this run is null.</summary>
    private static List<string?> Findings(NemesisReport report)
    {
        var (watches, holders) = (report.Watches, report.Holders);
        return
        [
            $"{report.History.Operations:N0} operations checked in {report.History.Parts:N0} parts; {report.Repeats:N0} writes repeated with the same id; "
                + $"after the last fault every client was answered within {Seconds(report.Recovery)} s",
            watches.LeftOut is not null ? $"Watches were not checked: {watches.LeftOut}"
                : watches.Watches > 0 ? $"{watches.Watches} watches received {watches.Changes:N0} changes, and resumed elsewhere if their datacenter failed"
                : null,
            watches.EndsChecked is { } ends ? $"The end of watches was checked after {ends}" : null,
            holders.LeftOut is not null ? $"Locks and leases were not checked: {holders.LeftOut}"
                : holders is not { Locks: 0, Leases: 0 } ? $"Locks were held {holders.Locks:N0} times, and there were {holders.Leases:N0} leases"
                : null,
            holders.Transfers > 0
                ? $"{holders.Transfers:N0} transactions moved money between accounts in different buckets, and {holders.Sums:N0} read all accounts"
                : null,
            report.Files.LeftOut is { } reason ? $"Files were not checked: {reason}"
                : $"{report.Files.Operations:N0} operations on files were checked, and {report.Files.CheckedBytes / 1e6:N1} MB were read and compared",
            .. report.Files.Findings,
            .. report.Complaints,
            .. report.Omitted.OrderBy(static pair => pair.Key).GroupBy(static pair => pair.Value, static pair => FaultList.WordOf(pair.Key))
                .Select(static faults => $"Left out {string.Join(", ", faults)}: {faults.Key}."),
            report.KeysLeft > 0 ? $"{report.KeysLeft:N0} keys could not be deleted. List them with `ostore scan --prefix {report.Options.KeyPrefix}`." : null,
            .. report.History.Counterexample?.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [],
        ];
    }

    private static TextTable ImpactTable(NemesisReport report)
    {
        var table = new TextTable("fault", "#times", "#worst gap s", "#worst latency s", "#silence s", "#answered", "errors");
        foreach (var impact in report.Impacts)
        {
            var errors = string.Join(", ", impact.Errors.Select(error => $"{error.Value:N0} {Failures.NameOf(error.Key)}"));
            table.Add(
                impact.Kind is { } kind ? FaultList.WordOf(kind) : "before any",
                impact.Kind is null ? "" : $"{impact.Count}",
                Seconds(impact.WorstGap),
                Seconds(impact.WorstLatency),
                Seconds(impact.LongestSilence),
                $"{impact.Answered:N0}",
                errors.Length == 0 ? "none" : errors);
        }

        return table;
    }

    private static TextTable OperationTable(NemesisReport report)
    {
        var table = new TextTable("operation", "#answered", "#rejected", "#unknown", "#failed", "#p50 ms", "#p99 ms", "#max ms");
        foreach (var row in report.Operations)
        {
            table.Add(
                row.Name, $"{row.Answered:N0}", $"{row.Rejected:N0}", $"{row.Unknown:N0}", $"{row.Failed:N0}",
                Milliseconds(row.P50), Milliseconds(row.P99), Milliseconds(row.Max));
        }

        return table;
    }

    private static string LoadOf(NemesisReport report) => report switch
    {
        { MeasuredMaximum: { } maximum, Rate: { } rate } when rate > (maximum / 2) + 1 =>
            $"up to {rate:N0} operations/s, with a measured maximum of {maximum:N0}",
        { MeasuredMaximum: { } maximum, Rate: { } rate } => $"{rate:N0} operations/s, half of {maximum:N0}",
        { Rate: { } rate } => $"{rate:N0} operations/s",
        _ => "no rate limit",
    };

    private static string Seconds(TimeSpan time) => $"{time.TotalSeconds:F2}";

    private static string Milliseconds(TimeSpan time) => $"{time.TotalMilliseconds:F1}";
}
