namespace OrleansStore.Simulation;

/// <summary>The summary of a run that found no violation.</summary>
/// <param name="EventHash">Equal for equal runs.</param>
/// <param name="Duration">The simulated time.</param>
/// <param name="Operations">The length of the main history.</param>
/// <param name="Commands">The number of administrative commands that were carried out.</param>
/// <param name="States">How often each state of interest was reached.</param>
internal sealed record SimOutcome(ulong EventHash, TimeSpan Duration, int Operations, int Commands, IReadOnlyDictionary<string, int> States);
