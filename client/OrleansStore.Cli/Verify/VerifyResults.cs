using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Verification.Linearizability;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Statistics;

namespace OrleansStore.Cli.Verify;

/// <summary>Converts the report of a verification to its JSON output.</summary>
internal static class VerifyResults
{
    public static VerifyOutput ToOutput(NemesisReport report, VerifyPlan plan) => new(
        Passed: report.IsPassed,
        Verdict: report.Verdict,
        Linearizability: ChoiceOf<LinearizabilityVerdict>.WordOf(report.History.Linearizability),
        Operations: report.History.Operations,
        Parts: report.History.Parts,
        Seconds: Math.Round(report.Worked.TotalSeconds, 3),
        Clients: report.Options.Clients,
        OperationsPerSecond: Round(report.Rate),
        MeasuredMaximum: Round(report.MeasuredMaximum),
        Repeats: report.Repeats,
        RecoveryMs: Milliseconds(report.Recovery),
        LostWrites: report.History.LostWrites,
        WatchedChanges: report.Watches.Changes,
        WatchViolations: report.Watches.Violations,
        LocksHeld: report.Holders.Locks,
        Leases: report.Holders.Leases,
        Transfers: report.Holders.Transfers,
        SumsRead: report.Holders.Sums,
        HolderViolations: report.Holders.Violations,
        FileOperations: report.Files.Operations,
        FileBytesRead: report.Files.CheckedBytes,
        FileViolations: report.Files.Violations,
        FileFindings: report.Files.LeftOut is { } reason ? [$"Files were not checked: {reason}"] : report.Files.Findings,
        Contradictions: report.Contradictions,
        Refusals: report.Refusals,
        NotRecovered: report.NotRecovered,
        Omitted: report.Omitted.ToDictionary(static pair => FaultList.WordOf(pair.Key), static pair => pair.Value),
        KeysLeft: report.KeysLeft,
        Faults: report.Impacts.Select(ToOutput),
        EachFault: report.Faults.Select(ToOutput),
        LatencyMs: report.Operations.ToDictionary(static row => row.Name, ToOutput),
        Counterexample: report.History.Counterexample?.ToString(),
        Command: plan.Command,
        Seed: report.Options.Seed);

    // Several error codes share the name "failed", so their counts are added.
    private static ImpactOutput ToOutput(FaultImpact impact) => new(
        impact.Kind is { } kind ? FaultList.WordOf(kind) : null,
        impact.Kind is null ? 0 : impact.Count,
        Milliseconds(impact.WorstGap),
        Milliseconds(impact.WorstLatency),
        Milliseconds(impact.LongestSilence),
        impact.Answered,
        impact.Errors.AggregateBy(static error => Failures.NameOf(error.Key), 0L, static (sum, error) => sum + error.Value).ToDictionary());

    private static FaultOutput ToOutput(FaultWindow fault) => new(
        FaultList.WordOf(fault.Event.Kind),
        fault.Event.StrikesAll || fault.Event.Kind is FaultKind.SlowClients or FaultKind.Relocate ? null : $"dc{fault.Event.Victim + 1}",
        Milliseconds(fault.Injected),
        Milliseconds(fault.Healed),
        Round(fault.Recovered?.TotalMilliseconds),
        Round(fault.WorstGap?.TotalMilliseconds));

    private static OperationOutput ToOutput(OperationSummary row) =>
        new(row.Answered, row.Rejected, row.Unknown, row.Failed, row.P50.TotalMilliseconds, row.P99.TotalMilliseconds, row.Max.TotalMilliseconds);

    private static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    private static double? Round(double? value) => value is { } number ? Math.Round(number, 1) : null;
}
