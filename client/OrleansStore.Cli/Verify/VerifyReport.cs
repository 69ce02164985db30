using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Statistics;

namespace OrleansStore.Cli.Verify;

/// <summary>Prints the result of a verification.</summary>
internal static class VerifyReport
{
    public static void Write(CliSession session, NemesisReport report, VerifyPlan plan)
    {
        if (session.IsJson)
        {
            session.WriteJson(json => VerifyJson.Write(json, report, plan));
        }
        else
        {
            WriteText(session.Output, report, plan);
        }
    }

    /// <summary>The name of a row of impacts.</summary>
    public static string NameOf(FaultImpact impact) => impact.Kind is { } kind ? FaultList.WordOf(kind) : "before any";

    private static void WriteText(TextWriter output, NemesisReport report, VerifyPlan plan)
    {
        output.WriteLine($"{report.Target}; {report.Options.Clients} clients, {LoadOf(report)}, {report.Worked.TotalSeconds:F0} s");
        output.WriteLine();
        WriteImpacts(output, report);
        output.WriteLine();
        WriteOperations(output, report);
        output.WriteLine();
        output.WriteLine(
            $"{report.History.Operations:N0} operations checked in {report.History.Parts:N0} parts; {report.Repeats:N0} writes sent again under their id; " +
            $"after the last fault every client was answered within {Seconds(report.Recovery)} s");
        if (report.Watches is not { Watches: 0, LeftOut: null })
        {
            output.WriteLine(report.Watches.LeftOut is { } reason
                ? TerminalText.PlainLines($"Nobody watched: {reason}")
                : $"{report.Watches.Watches} watches, which went on elsewhere when their datacenter failed, were told of {report.Watches.Changes:N0} changes");
        }

        if (report.Watches.EndsChecked is { } ends)
        {
            output.WriteLine($"The end of watches was checked after {ends}");
        }

        if (report.Holders is not { Locks: 0, Leases: 0, LeftOut: null })
        {
            output.WriteLine(report.Holders.LeftOut is { } reason
                ? TerminalText.PlainLines($"Nobody held locks or leases: {reason}")
                : $"Locks were held {report.Holders.Locks:N0} times, and there were {report.Holders.Leases:N0} leases");
            if (report.Holders.Transfers > 0)
            {
                output.WriteLine($"Money was moved {report.Holders.Transfers:N0} times between accounts in many buckets, and all of them were read {report.Holders.Sums:N0} times in one transaction");
            }
        }

        foreach (var sentence in report.Complaints)
        {
            output.WriteLine(TerminalText.PlainLines(sentence));
        }

        foreach (var omitted in report.Omitted.OrderBy(omitted => omitted.Key).GroupBy(omitted => omitted.Value))
        {
            output.WriteLine($"Left out {string.Join(", ", omitted.Select(pair => FaultList.WordOf(pair.Key)))}: {omitted.Key}.");
        }

        if (report.KeysLeft > 0)
        {
            output.WriteLine($"{report.KeysLeft:N0} keys could not be removed; `ostore scan --prefix {report.Options.KeyPrefix}` lists those that are left.");
        }

        if (report.History.Counterexample is { } counterexample)
        {
            foreach (var line in counterexample.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                output.WriteLine(TerminalText.Plain(line));
            }
        }

        output.WriteLine($"again: {plan.Command}");
        output.WriteLine(report.Verdict);
    }

    private static void WriteImpacts(TextWriter output, NemesisReport report)
    {
        var table = new TextTable("fault", "#times", "#worst gap s", "#worst latency s", "#silence s", "#answered", "errors");
        foreach (var impact in report.Impacts)
        {
            var errors = string.Join(", ", impact.Errors.Select(error => $"{error.Value:N0} {Failures.NameOf(error.Key)}"));
            table.Add(
                NameOf(impact),
                impact.Kind is null ? "" : $"{impact.Count}",
                Seconds(impact.WorstGap),
                Seconds(impact.WorstLatency),
                Seconds(impact.LongestSilence),
                $"{impact.Answered:N0}",
                errors.Length == 0 ? "none" : errors);
        }

        table.WriteTo(output);
    }

    private static void WriteOperations(TextWriter output, NemesisReport report)
    {
        var table = new TextTable("operation", "#answered", "#rejected", "#unknown", "#failed", "#p50 ms", "#p99 ms", "#max ms");
        foreach (var row in report.Operations)
        {
            table.Add(
                row.Name, $"{row.Answered:N0}", $"{row.Rejected:N0}", $"{row.Unknown:N0}", $"{row.Failed:N0}",
                Milliseconds(row.P50), Milliseconds(row.P99), Milliseconds(row.Max));
        }

        table.WriteTo(output);
    }

    private static string LoadOf(NemesisReport report) => report switch
    {
        { MeasuredMaximum: { } maximum, Rate: { } rate } => $"{rate:N0} operations/s, half of {maximum:N0}",
        { Rate: { } rate } => $"{rate:N0} operations/s",
        _ => "as fast as they are answered",
    };

    private static string Seconds(TimeSpan time) => $"{time.TotalSeconds:F2}";

    private static string Milliseconds(TimeSpan time) => $"{time.TotalMilliseconds:F1}";
}
