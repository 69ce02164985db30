namespace OrleansStore.Datacenters.Access.Audit;

/// <summary>One line of the audit log.</summary>
/// <param name="Entry">The event.</param>
/// <param name="Time">The time of its last occurrence.</param>
/// <param name="Count">The number of occurrences that no other line counts.</param>
internal readonly record struct AuditLine(AuditEntry Entry, DateTimeOffset Time, long Count);
