using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The requests that one process served in the mode <see cref="AccessMode.Audit"/> and would refuse in the mode <see cref="AccessMode.On"/>.</summary>
/// <param name="Mode">The mode of the process.</param>
/// <param name="Since">When the process started, or the list was last reset.</param>
/// <param name="WouldRefuse">The requests, grouped by user, right and keyspace.</param>
/// <param name="Omitted">How many further requests did not fit in the list.</param>
public sealed record AccessStatus(AccessModeStatus Mode, DateTimeOffset Since, ImmutableArray<AuditedRefusal> WouldRefuse, long Omitted);
