namespace OrleansStore.Buckets.Replicas;

/// <summary>Describes the log of one replica, including the entries that it does not know to be committed.</summary>
/// <param name="Term">The term of the last entry.</param>
/// <param name="Last">The index of the last entry.</param>
/// <param name="Uncommitted">The number of entries after its commit index.</param>
/// <param name="Time">The time of the last command; zero if there is none.</param>
/// <param name="Records">The number of records and files of users after the last entry.</param>
internal sealed record WholeLog(Term Term, LogIndex Last, int Uncommitted, WallTime Time, long Records);
