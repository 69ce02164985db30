using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>Whether a datacenter should get requests, and why.</summary>
/// <param name="Reasons">All reasons, those that block first.</param>
public sealed record Readiness(ImmutableArray<ReadinessReason> Reasons)
{
    /// <summary>Ready, without warnings.</summary>
    public static readonly Readiness Ready = new(ImmutableArray<ReadinessReason>.Empty);

    /// <summary>Whether the datacenter should get requests. Warnings do not count.</summary>
    public bool IsReady => !Reasons.Any(static reason => reason.IsBlocking);

    /// <summary>The text of the first blocking reason; null if there is none.</summary>
    public string? NotReadyReason => Reasons.FirstOrDefault(static reason => reason.IsBlocking)?.Text;

    /// <summary>Creates the readiness of a source that reports only a text.</summary>
    /// <param name="notReadyReason">Why it cannot serve; null if it can.</param>
    public static Readiness Of(string? notReadyReason) =>
        notReadyReason is null ? Ready : new Readiness([new ReadinessReason(ReadinessCodes.Unavailable, notReadyReason, IsBlocking: true)]);
}
