using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis.Statistics;

/// <summary>The impact of one kind of fault on clients, over all its injections. Each is measured until the next fault. Immutable.</summary>
/// <param name="Kind">The kind; null for the time before the first fault.</param>
/// <param name="Count">How often it was injected.</param>
/// <param name="WorstGap">
/// The longest interval between two responses to one client. It covers the clients of unaffected datacenters, or all clients if the fault affects every
/// datacenter.
/// </param>
/// <param name="WorstLatency">The longest time from an operation's beginning to its answer, among the same clients.</param>
/// <param name="LongestSilence">The longest period in which no client received a response.</param>
/// <param name="Answered">How many operations of all clients were answered.</param>
/// <param name="Errors">The number of unanswered operations, by error code.</param>
public sealed record FaultImpact(
    FaultKind? Kind, int Count, TimeSpan WorstGap, TimeSpan WorstLatency, TimeSpan LongestSilence, long Answered, IReadOnlyDictionary<ErrorCode, long> Errors);
