namespace OrleansStore;

/// <summary>The result of a query for the outcome of a write.</summary>
/// <param name="Status">The outcome of the write.</param>
/// <param name="Result">
/// The original result of the request for <see cref="OutcomeStatus.Applied"/> and <see cref="OutcomeStatus.Rejected"/>; otherwise null.
/// </param>
public sealed record OutcomeResult(OutcomeStatus Status, WriteResult? Result = null);
