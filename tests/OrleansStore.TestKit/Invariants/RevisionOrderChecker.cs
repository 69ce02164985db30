using OrleansStore.Verification;
using OrleansStore.Verification.Histories;

namespace OrleansStore.TestKit.Invariants;

/// <summary>Checks that the revisions returned to clients increase in real-time order across all keys of a bucket, and that no two changes share one.</summary>
/// <remarks>Linearizability is checked key by key, so this check is what relates the keys of a bucket. It takes O(n log n) time.</remarks>
public static class RevisionOrderChecker
{
    /// <summary>Checks a history.</summary>
    /// <param name="history">All operations, in any order.</param>
    /// <param name="bucketOf">Returns the bucket of a key.</param>
    /// <param name="report">Receives each violation.</param>
    public static void Check(IReadOnlyList<ClientOperation> history, Func<StoreKey, BucketId> bucketOf, Action<Violation> report)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(bucketOf);
        ArgumentNullException.ThrowIfNull(report);
        var observations = history.Where(operation => operation.Fate == OperationFate.Decided).Select(operation => ToObservation(operation, bucketOf))
            .Where(observation => observation.Revision != Revision.None);
        foreach (var bucket in observations.GroupBy(observation => observation.Bucket))
        {
            Check(bucket.Key, [.. bucket], report);
        }
    }

    private static void Check(BucketId bucket, List<Observation> observations, Action<Violation> report)
    {
        var changes = new Dictionary<Revision, Observation>();
        foreach (var change in observations.Where(observation => observation.IsChange))
        {
            if (!changes.TryAdd(change.Revision, change))
            {
                report(new Violation(
                    VerifiedProperty.RevisionOrder,
                    $"bucket {bucket}: two changes were both given revision {change.Revision}: at {changes[change.Revision].End} and at {change.End}"));
            }
        }

        var byEnd = observations.OrderBy(observation => observation.End).ToList();
        var ended = 0;
        Observation? highest = null;
        foreach (var observation in observations.OrderBy(observation => observation.Begin))
        {
            for (; byEnd[ended].End < observation.Begin; ended++)
            {
                highest = highest is null || byEnd[ended].Revision > highest.Value.Revision ? byEnd[ended] : highest;
            }

            if (highest is { } earlier && (observation.Revision < earlier.Revision || (observation.IsChange && observation.Revision == earlier.Revision)))
            {
                report(new Violation(
                    VerifiedProperty.RevisionOrder,
                    $"bucket {bucket}: revision {earlier.Revision} was returned at {earlier.End}, but an operation that began at {observation.Begin} " +
                    $"{(observation.IsChange ? "made" : "saw")} revision {observation.Revision}"));
            }
        }
    }

    private static Observation ToObservation(ClientOperation operation, Func<StoreKey, BucketId> bucketOf)
    {
        var (key, revision, isChange) = operation switch
        {
            ReadOperation read => (read.Key, read.Result!.Revision, false),
            WriteOperation write => (
                write.Transaction.Operations.Length > 0 ? write.Transaction.Operations[0].Key : write.Transaction.Guards[0].Key,
                write.Result!.Revision,
                write.Result.Status == WriteStatus.Applied && write.Transaction.Operations.Length > 0),
            _ => throw new ArgumentException($"An operation of type {operation.GetType().Name} cannot be checked.", nameof(operation)),
        };
        return new Observation(bucketOf(key), operation.Begin, operation.End!.Value, revision, isChange);
    }

    private readonly record struct Observation(BucketId Bucket, TimeSpan Begin, TimeSpan End, Revision Revision, bool IsChange);
}
