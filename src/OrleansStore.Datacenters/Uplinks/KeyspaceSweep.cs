using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Deletes the data of deleted keyspaces from a database that several silos share. The silo that holds the links runs it.</summary>
/// <remarks>It works from the rows in the database, so it also finds data of keyspaces that were deleted while silos were down.</remarks>
internal sealed class KeyspaceSweep(BucketSilo buckets, TimeProvider time)
{
    // The other silos read the topology once a second. By this time they have closed their replicas, and no message for them is still queued.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3);

    // Repeating the sweep completes deletions that were interrupted.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private Epoch _epoch = Epoch.None;
    private long _waitingSince;
    private TimeSpan _wait;

    /// <summary>Starts the deletions if the topology has been stable for a moment and no sweep has run recently.</summary>
    /// <returns>Whether a sweep was started.</returns>
    /// <exception cref="StoreException">The database cannot be reached. The next call tries again.</exception>
    public async Task<bool> RunIfDueAsync()
    {
        if (buckets.Epoch != _epoch)
        {
            (_epoch, _waitingSince, _wait) = (buckets.Epoch, time.GetTimestamp(), Delay);
        }

        if (time.GetElapsedTime(_waitingSince) < _wait)
        {
            return false;
        }

        await buckets.EraseDeletedKeyspacesAsync(_epoch);
        (_waitingSince, _wait) = (time.GetTimestamp(), Interval);
        return true;
    }
}
