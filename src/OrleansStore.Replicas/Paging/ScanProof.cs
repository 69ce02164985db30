namespace OrleansStore.Service.Paging;

/// <summary>The log positions against which the local replicas are proven current. All were read after their scan began.</summary>
/// <param name="Own">The marks of the local replicas, in the order of the scan's buckets; null for one that has not run.</param>
/// <param name="Reports">The log ends of other silos.</param>
internal sealed record ScanProof(LogMark?[] Own, List<LogEndReport> Reports);

/// <summary>The state of a replica's log at one moment.</summary>
/// <param name="End">The last entry.</param>
/// <param name="PossibleCommit">On a leader, the last entry that it has committed or offered. On other replicas, the last entry.</param>
/// <param name="LeaderTerm">The term of a leader that has committed in it; otherwise none.</param>
internal readonly record struct LogMark(LogIndex End, LogIndex PossibleCommit, Term LeaderTerm);
