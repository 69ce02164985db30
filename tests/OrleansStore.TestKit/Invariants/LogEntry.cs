namespace OrleansStore.TestKit.Invariants;

/// <summary>The properties of a log entry that the checkers need.</summary>
/// <param name="Position">Its index and term.</param>
/// <param name="Content">A hash over all its bytes.</param>
/// <param name="Mark">
/// The value that identifies the request, equal in all its attempts and in its <see cref="RequestAnswered"/>. It is 0 if the entry carries no tracked request.
/// </param>
public readonly record struct LogEntry(LogPosition Position, ulong Content, ulong Mark = 0);
