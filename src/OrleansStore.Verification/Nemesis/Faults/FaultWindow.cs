namespace OrleansStore.Verification.Nemesis.Faults;

/// <summary>A fault as it happened. Immutable.</summary>
/// <param name="Event">The scheduled fault.</param>
/// <param name="Injected">The time of injection, relative to the start of the run.</param>
/// <param name="Healed">The time at which the links were restored or the processes restarted.</param>
/// <param name="Recovered">
/// The time at which every datacenter was ready and every client had received a response. Null if that did not happen or was not awaited.
/// </param>
public sealed record FaultWindow(FaultEvent Event, TimeSpan Injected, TimeSpan Healed, TimeSpan? Recovered)
{
    /// <summary>
    /// The longest interval between two responses to one client, from this injection to the next. It covers the clients of unaffected datacenters, or all
    /// clients if the fault affects every datacenter. Null while the clients are running.
    /// </summary>
    public TimeSpan? WorstGap { get; init; }
}
