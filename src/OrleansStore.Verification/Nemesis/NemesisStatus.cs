namespace OrleansStore.Verification.Nemesis;

/// <summary>The progress of a run. Immutable.</summary>
/// <param name="Phase">The current phase.</param>
/// <param name="Share">The completed fraction of the phase, from 0 to 1, or null if unknown.</param>
/// <param name="Answered">How many operations have been answered.</param>
/// <param name="Fault">A description of the active fault, or null if there is none.</param>
public sealed record NemesisStatus(NemesisPhase Phase, double? Share, long Answered, string? Fault)
{
    /// <summary>The event that the run waits for, as the object of "waiting for". Null if the phase says it all.</summary>
    internal string? Awaited { get; init; }
}
