using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that the leader leases of a bucket never overlap (Raft thesis, section 6.4.1). Observations must arrive in time order. Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class LeaseChecker(Action<Violation> report)
{
    private readonly Dictionary<BucketId, Dictionary<ReplicaId, TimeSpan>> _leases = [];

    /// <summary>Records a replica's lease, or that it has none. This replaces the previous observation of that replica.</summary>
    public void Observe(in LeaseSeen seen)
    {
        if (!_leases.TryGetValue(seen.Bucket, out var ofBucket))
        {
            _leases.Add(seen.Bucket, ofBucket = []);
        }

        ofBucket[seen.Replica] = seen.Until;
        if (seen.Until <= seen.Now)
        {
            return;
        }

        foreach (var (other, until) in ofBucket)
        {
            if (other != seen.Replica && until > seen.Now)
            {
                report(new Violation(
                    VerifiedProperty.LeaseExclusion,
                    $"bucket {seen.Bucket} at {seen.Now}: replica {seen.Replica} holds a lease until {seen.Until}, and replica {other} until {until}"));
            }
        }
    }

    /// <summary>Discards the leases of a process that has exited, because it can no longer serve reads.</summary>
    /// <param name="replica">The replica id that the process uses in all buckets.</param>
    public void ForgetLeasesOf(ReplicaId replica)
    {
        foreach (var ofBucket in _leases.Values)
        {
            ofBucket.Remove(replica);
        }
    }
}
