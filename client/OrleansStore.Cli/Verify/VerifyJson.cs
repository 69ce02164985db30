using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Verify;

/// <summary>The JSON output of <c>verify</c>. Scripts rely on the names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(VerifyOutput))]
internal sealed partial class VerifyJson : JsonSerializerContext;

internal sealed record VerifyOutput(
    bool Passed,
    string Verdict,
    string Linearizability,
    int Operations,
    int Parts,
    double Seconds,
    int Clients,
    double? OperationsPerSecond,
    double? MeasuredMaximum,
    long Repeats,
    double RecoveryMs,
    IEnumerable<string> LostWrites,
    long WatchedChanges,
    IEnumerable<string> WatchViolations,
    int LocksHeld,
    int Leases,
    int Transfers,
    long SumsRead,
    IEnumerable<string> HolderViolations,
    int FileOperations,
    long FileBytesRead,
    IEnumerable<string> FileViolations,
    IEnumerable<string> FileFindings,
    IEnumerable<string> Contradictions,
    IEnumerable<string> Refusals,
    IEnumerable<string> NotRecovered,
    IReadOnlyDictionary<string, string> Omitted,
    int KeysLeft,
    IEnumerable<ImpactOutput> Faults,
    IEnumerable<FaultOutput> EachFault,
    IReadOnlyDictionary<string, OperationOutput> LatencyMs,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Counterexample,
    string Command,
    ulong Seed);

internal sealed record ImpactOutput(
    string? Kind, int Count, double WorstGapMs, double WorstLatencyMs, double SilenceMs, long Answered, IReadOnlyDictionary<string, long> Errors);

internal sealed record FaultOutput(string Kind, string? Datacenter, double InjectedMs, double HealedMs, double? RecoveredMs, double? WorstGapMs);

internal sealed record OperationOutput(long Answered, long Rejected, long Unknown, long Failed, double P50, double P99, double Max);
