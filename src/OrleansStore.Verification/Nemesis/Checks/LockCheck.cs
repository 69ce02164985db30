using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>Checks the responses that lock holders received: no two hold a lock at once, and a former holder never writes after its successor.</summary>
internal static class LockCheck
{
    /// <summary>Checks all tenures of one lock.</summary>
    /// <param name="name">The name of the lock, for messages.</param>
    /// <param name="tenures">The periods in which clients held the lock.</param>
    /// <returns>One sentence for each violation.</returns>
    public static IEnumerable<string> Check(string name, IReadOnlyCollection<LockTenure> tenures)
    {
        var inOrder = tenures.OrderBy(tenure => tenure.HeldFrom).ToList();
        foreach (var tenure in inOrder)
        {
            // The store granted the other tenure between its request and its response, and this tenure covered that whole interval.
            foreach (var other in inOrder.Where(other => other != tenure && other.RequestedAt >= tenure.HeldFrom && other.HeldFrom <= tenure.BelievedUntil))
            {
                yield return $"the lock {name} was granted with fencing token {other.Fence} at {Show(other.HeldFrom)}, although it was promised to the " +
                    $"holder with fencing token {tenure.Fence} until {Show(tenure.BelievedUntil)}.";
            }
        }

        var newest = (Fence: 0UL, Revision: 0UL);
        foreach (var (fence, revision) in tenures
            .SelectMany(tenure => tenure.Writes.Select(revision => (tenure.Fence, revision)))
            .OrderBy(write => write.revision))
        {
            if (fence < newest.Fence)
            {
                yield return $"the holder of {name} with fencing token {fence} wrote at revision {revision}, after the next holder, with fencing token " +
                    $"{newest.Fence}, had written at {newest.Revision}.";
            }

            newest = fence > newest.Fence ? (fence, revision) : newest;
        }
    }

    private static string Show(TimeSpan moment) => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{moment.TotalSeconds:F3} s");
}
