using System.Collections.Immutable;

namespace OrleansStore.Service.Access.Audit;

/// <summary>The requests that one process served in mode <see cref="AccessMode.Audit"/>, and would refuse in mode <see cref="AccessMode.On"/>.</summary>
/// <param name="Since">The start of the process, or the last reset.</param>
/// <param name="Groups">The groups of requests, the largest first.</param>
/// <param name="Omitted">The number of requests that are in no group, because there were too many groups.</param>
internal sealed record RefusalReport(WallTime Since, ImmutableArray<RefusalGroup> Groups, long Omitted);
