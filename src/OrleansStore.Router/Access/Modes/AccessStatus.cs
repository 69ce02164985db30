using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Service.Access.Modes;

/// <summary>The state of access control in one process.</summary>
/// <param name="Mode">The mode.</param>
/// <param name="TableAge">The time since the users, roles and credentials were last confirmed; null if they never were.</param>
/// <param name="WouldRefuse">The requests that mode <see cref="AccessMode.On"/> would have refused.</param>
internal sealed record AccessStatus(AccessModeStatus Mode, TimeSpan? TableAge, RefusalReport WouldRefuse);
