using OrleansStore.Archive.Manifests;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;

namespace OrleansStore.Backup.Rescues;

/// <summary>Tells the operator what a rescue saves and what may be lost. Pure.</summary>
/// <param name="topology">The topology of the store.</param>
/// <param name="buckets">The sources of all buckets, by keyspace and number.</param>
/// <param name="filling">The backup that fills in buckets; null for none.</param>
internal sealed class RescueReport(Topology topology, IReadOnlyList<SurvivingBucket> buckets, BackupId? filling)
{
    private const int MaxListed = 20;

    public IEnumerable<string> Summarize(IReadOnlyList<StoreSilo> unreachable, TransactionDecisions transactions)
    {
        yield return unreachable.Count == 0
            ? "All datacenters answer. If the store works, take a consistent backup with 'ostore backup create' instead."
            : $"Out of reach: {string.Join(", ", unreachable.Select(static each => each.Name))}. Writes that reached only those silos are lost.";
        foreach (var sentence in buckets.GroupBy(static bucket => bucket.Keyspace).SelectMany(keyspace => Summarize(keyspace.Key, [.. keyspace])))
        {
            yield return sentence;
        }

        if (transactions.Completed + transactions.Dropped > 0)
        {
            yield return $"Unfinished transactions over several buckets: {transactions.Completed} are completed, and {transactions.Dropped} are left out, " +
                "because the survivors do not have all their votes.";
        }

        foreach (var torn in transactions.Torn.Take(MaxListed))
        {
            yield return $"TORN: a transaction of {torn.Time} is saved without its changes in bucket {string.Join(", ", torn.Missing)}.";
        }

        if (transactions.Torn.Count > MaxListed)
        {
            yield return $"TORN: {transactions.Torn.Count - MaxListed} more transactions.";
        }
    }

    /// <summary>Returns one line for each bucket that was ever written, or may have been.</summary>
    public IEnumerable<string> ListBuckets() => buckets.Where(static bucket => bucket.Log is null || bucket.Revision != Revision.None).Select(bucket =>
        $"Bucket {bucket}: " + (bucket.Log is not null && bucket.Holder != bucket.Id ? $"its records are still in bucket {bucket.Holder.Number}."
            : bucket.Log is { } log
            ? $"{log.Records} records from {topology.NameOf(bucket.Source)}, last write {log.Time}, {log.Uncommitted} entries not known to be committed."
            : bucket.Filling is { } saved ? $"{saved.Records} records from the backup." : "lost."));

    private static string NumbersOf(List<SurvivingBucket> some) =>
        string.Join(", ", some.Take(MaxListed).Select(static bucket => bucket.Id.Number)) + (some.Count > MaxListed ? ", …" : string.Empty);

    private IEnumerable<string> Summarize(string keyspace, List<SurvivingBucket> all)
    {
        if (all.Select(static bucket => bucket.Log).OfType<WholeLog>().ToList() is { Count: > 0 } logs)
        {
            var (last, uncommitted) = (logs.Max(static log => log.Time), logs.Sum(static log => (long)log.Uncommitted));
            yield return $"Keyspace {keyspace}: {logs.Count} of {all.Count} buckets survive, with {logs.Sum(static log => log.Records)} records and files. "
                + (last == WallTime.Zero ? "They have no write." : $"Their last write is from {last}.")
                + (uncommitted > 0 ? $" {uncommitted} log entries are not known to be committed, and are kept." : null);
        }

        if (all.FindAll(static bucket => bucket.Filling is not null) is { Count: > 0 } filled)
        {
            yield return $"Keyspace {keyspace}: {filled.Count} of {all.Count} buckets come from the backup {filling} ({NumbersOf(filled)}). " +
                "Their later writes are lost.";
        }

        if (all.FindAll(static bucket => bucket.IsLost) is { Count: > 0 } lost)
        {
            yield return $"LOST: {lost.Count} of {all.Count} buckets of the keyspace {keyspace} have no surviving replica ({NumbersOf(lost)}). "
                + (filling is null ? "Add --fill-from ID to take them from a backup." : "The backup does not have that keyspace.");
        }
    }
}
