namespace OrleansStore.Service.Access.Tables;

/// <summary>The table that a process has, and its age.</summary>
/// <param name="Table">The table. It is empty before the first refresh.</param>
/// <param name="ConfirmedAt">The table includes every change that was acknowledged before this time. Null before the first refresh.</param>
internal sealed record TableSnapshot(AccessTable Table, MonotonicTime? ConfirmedAt);
