namespace OrleansStore.Service.Availability;

/// <summary>A reason not to send requests to a datacenter, or a warning for the operator.</summary>
/// <param name="Code">For programs; stable. One of <see cref="ReadinessCodes"/>.</param>
/// <param name="Text">For people: a sentence with the figures.</param>
/// <param name="IsBlocking">Whether the datacenter is not ready because of it; else it is a warning.</param>
public sealed record ReadinessReason(string Code, string Text, bool IsBlocking);
