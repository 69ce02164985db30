using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks log matching (Raft figure 3): in every log ever observed, an index and a term determine the entry's content and its predecessor. By induction, logs
/// that share an entry are equal up to that entry. Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class LogMatchingChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, LogPosition), (ulong Content, Term? Previous)> _entries = [];
    private readonly Dictionary<(BucketId, ReplicaId), ReplicaLogState> _logs = [];

    /// <summary>A replica appends.</summary>
    public void Observe(AppendQueued append)
    {
        ArgumentNullException.ThrowIfNull(append);
        var log = LogOf(append.Bucket, append.Replica);
        log.Apply(append);
        foreach (var entry in append.Entries)
        {
            // The same append may have compacted the predecessor, in which case its term is unknown.
            var previous = entry.Position.Index.Value > 1 ? log.TermAt(entry.Position.Index.Previous) : Term.None;
            Observe(append.Bucket, append.Replica, entry, previous);
        }
    }

    /// <summary>Records the log that a replica recovered from storage. Its next append continues that log.</summary>
    public void Observe(ReplicaRecovered recovered)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        LogOf(recovered.Bucket, recovered.Replica).Reset(recovered);
    }

    private ReplicaLogState LogOf(BucketId bucket, ReplicaId replica)
    {
        if (!_logs.TryGetValue((bucket, replica), out var log))
        {
            _logs.Add((bucket, replica), log = new ReplicaLogState());
        }

        return log;
    }

    private void Observe(BucketId bucket, ReplicaId replica, LogEntry entry, Term? previous)
    {
        if (!_entries.TryGetValue((bucket, entry.Position), out var known))
        {
            _entries.Add((bucket, entry.Position), (entry.Content, previous));
            return;
        }

        if (known.Content != entry.Content)
        {
            report(new Violation(
                VerifiedProperty.LogMatching, $"bucket {bucket}: the entry of replica {replica} at {entry.Position} differs from that of another log"));
        }
        else if (previous is { } term && known.Previous is { } knownTerm && term != knownTerm)
        {
            report(new Violation(
                VerifiedProperty.LogMatching,
                $"bucket {bucket}: before {entry.Position} replica {replica} has an entry of term {term}, another log had one of term {knownTerm}"));
        }
        else if (known.Previous is null)
        {
            _entries[(bucket, entry.Position)] = (known.Content, previous);
        }
    }
}
