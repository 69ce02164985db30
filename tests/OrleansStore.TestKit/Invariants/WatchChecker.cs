using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Compares the events that a watch received, over all its connections, with the bucket's history. They must be ordered, unique, atomic per revision, complete
/// and accurate.
/// </summary>
public static class WatchChecker
{
    /// <summary>Checks one bucket of a watch that began before the first change and has caught up.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="told">The events received for the bucket, in arrival order.</param>
    /// <param name="happened">The changes to the watched keys in the bucket's history, one element per revision.</param>
    /// <param name="report">Receives each violation.</param>
    public static void Check(BucketId bucket, IReadOnlyList<RevisionChanges> told, IReadOnlyList<RevisionChanges> happened, Action<Violation> report)
    {
        ArgumentNullException.ThrowIfNull(told);
        ArgumentNullException.ThrowIfNull(happened);
        ArgumentNullException.ThrowIfNull(report);
        for (var i = 1; i < told.Count; i++)
        {
            if (told[i].Revision <= told[i - 1].Revision)
            {
                report(new Violation(VerifiedProperty.Watches, $"bucket {bucket}: revision {told[i].Revision} was delivered after {told[i - 1].Revision}"));
            }
        }

        var byRevision = told.GroupBy(static each => each.Revision).ToDictionary(static each => each.Key, static each => each.First());
        foreach (var revision in happened)
        {
            if (!byRevision.Remove(revision.Revision, out var heard))
            {
                report(new Violation(VerifiedProperty.Watches, $"bucket {bucket}: revision {revision.Revision} was never delivered"));
            }
            else if (Describe(heard) is var reported && reported != Describe(revision))
            {
                report(new Violation(
                    VerifiedProperty.Watches, $"bucket {bucket}: revision {revision.Revision} was delivered as {reported}, but was {Describe(revision)}"));
            }
        }

        foreach (var invented in byRevision.Keys)
        {
            report(new Violation(VerifiedProperty.Watches, $"bucket {bucket}: revision {invented} was delivered, but changed no watched key"));
        }
    }

    private static string Describe(RevisionChanges revision) =>
        string.Join(
            ", ",
            revision.Changes.Select(
                static change => $"{change.Kind} {change.Key} {(change.Record is { } record ? Convert.ToHexString(record.Value.Span) : "")}"));
}
