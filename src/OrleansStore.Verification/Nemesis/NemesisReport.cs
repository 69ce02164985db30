using OrleansStore.Verification.Files;
using OrleansStore.Verification.Linearizability;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Statistics;

namespace OrleansStore.Verification.Nemesis;

/// <summary>The results of a run. Immutable.</summary>
public sealed record NemesisReport
{
    /// <summary>The options of the run.</summary>
    public required NemesisOptions Options { get; init; }

    /// <summary>A description of the cluster.</summary>
    public required string Target { get; init; }

    /// <summary>The requested fault kinds that were never injected, each with the reason: unsupported, or not enough time.</summary>
    public required IReadOnlyDictionary<FaultKind, string> Omitted { get; init; }

    /// <summary>The faults as they happened.</summary>
    public required IReadOnlyList<FaultWindow> Faults { get; init; }

    /// <summary>The total number of operations started per second, or null if the rate was unlimited.</summary>
    public required double? Rate { get; init; }

    /// <summary>The measured maximum throughput in operations per second, or null if it was not measured.</summary>
    public required double? MeasuredMaximum { get; init; }

    /// <summary>When the clients stopped, from the beginning of the run.</summary>
    public required TimeSpan Worked { get; init; }

    /// <summary>The result of checking the history.</summary>
    public required HistoryVerdict History { get; init; }

    /// <summary>The result of checking the watches.</summary>
    public WatchVerdict Watches { get; init; } = WatchVerdict.None;

    /// <summary>The result of checking locks and leases.</summary>
    public HolderVerdict Holders { get; init; } = HolderVerdict.None;

    /// <summary>The result of checking files and disks.</summary>
    internal FileVerdict Files { get; init; } = FileVerdict.None;

    /// <summary>One sentence for each case of conflicting responses to the same request id.</summary>
    public required IReadOnlyList<string> Contradictions { get; init; }

    /// <summary>Valid requests that were permanently rejected, one sentence for each client and reason.</summary>
    public required IReadOnlyList<string> Refusals { get; init; }

    /// <summary>How often a write was sent again under its id.</summary>
    public required long Repeats { get; init; }

    /// <summary>One sentence for each failure to recover in time, unexpected process exit, or failure to serve at the end of the run.</summary>
    public required IReadOnlyList<string> NotRecovered { get; init; }

    /// <summary>The time from the last heal until every client had received a response.</summary>
    public required TimeSpan Recovery { get; init; }

    /// <summary>The number of the run's keys that may remain in the cluster because deleting them failed.</summary>
    public int KeysLeft { get; init; }

    /// <summary>The impact on clients, by kind of fault.</summary>
    public required IReadOnlyList<FaultImpact> Impacts { get; init; }

    /// <summary>Latency over time, by the second.</summary>
    public required IReadOnlyList<LatencySecond> Seconds { get; init; }

    /// <summary>Latency by kind of operation.</summary>
    public required IReadOnlyList<OperationSummary> Operations { get; init; }

    /// <summary>Whether the run was stopped early.</summary>
    public required bool WasStopped { get; init; }

    /// <summary>One sentence for each problem found, excluding linearizability violations.</summary>
    public IEnumerable<string> Complaints =>
        [.. History.LostWrites, .. Watches.Violations, .. Holders.Violations, .. Files.Violations, .. Contradictions, .. Refusals, .. NotRecovered];

    /// <summary>Whether the run completed with a linearizable history and no other problems.</summary>
    public bool IsPassed => History.Linearizability == LinearizabilityVerdict.Linearizable && Files.Undecided == 0 && !Complaints.Any() && !WasStopped;

    /// <summary>The verdict in one sentence.</summary>
    public string Verdict => History.Linearizability switch
    {
        LinearizabilityVerdict.NotLinearizable => "Violated: the history is not linearizable.",
        _ when History.LostWrites.Count > 0 => "Violated: acknowledged writes were lost.",
        _ when Watches.Violations.Count > 0 => "Violated: a watch received wrong or incomplete changes.",
        _ when Holders.Violations.Count > 0 => "Violated: a lock, a lease or a transaction broke its guarantees.",
        _ when Files.Violations.Count > 0 => "Violated: a file was lost or wrong, or the disks do not hold the right blocks.",
        _ when Contradictions.Count > 0 => "Violated: a request id got two different answers.",
        _ when Refusals.Count > 0 => "Violated: valid requests were refused.",
        LinearizabilityVerdict.Undecided => "Undecided: a part of the history was too complex to check.",
        _ when Files.Undecided > 0 => "Undecided: a part of the history of files was too complex to check.",
        _ when WasStopped => "Stopped early: linearizable and nothing lost up to then.",
        _ when NotRecovered.Count > 0 => "Violated: a process exited unexpectedly, or the cluster did not fully recover from the faults.",
        _ => "Linearizable, and no acknowledged write lost.",
    };
}
