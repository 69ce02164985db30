using OrleansStore.Client;

namespace OrleansStore.Cli.Mirror;

/// <summary>
/// The leases that stand in for the source's leases and sessions in the target. The mirror keeps them alive, so their keys end one lifetime after it stops.
/// </summary>
/// <remarks>
/// The source's ids are not used. A client that kept its lease across the switch would compare old revisions with new ones, and could take a lock that is held.
/// Keys with about the same lifetime share a lease. <see cref="KeepAliveAsync"/> may run concurrently with the other members.
/// </remarks>
internal sealed class StandInLeases(IStore store, TimeProvider time)
{
    // A bucket checks its limit before a transaction, which may both detach and attach keys.
    private const int MaxKeys = StoreLimits.MaxLeaseRecords - StoreLimits.MaxOperations;

    private static readonly TimeSpan MinTimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<StoreKey, StandIn> _ofKeys = [];
    private volatile StandIn[] _all = [];

    /// <summary>Rounds a lifetime up to two significant digits of seconds, which bounds the number of leases.</summary>
    public static TimeSpan TimeToLiveFor(TimeSpan lifetime)
    {
        var seconds = Math.Ceiling(Math.Max(lifetime.TotalSeconds, MinTimeToLive.TotalSeconds));
        var step = Math.Pow(10, Math.Floor(Math.Log10(seconds)) - 1);
        return TimeSpan.FromSeconds(Math.Min(Math.Ceiling(seconds / step) * step, StoreLimits.MaxLeaseTimeToLive.TotalSeconds));
    }

    /// <summary>Records that a key is about to be put or deleted. Returns the lease to put it with, or null if it has no lifetime.</summary>
    public async ValueTask<LeaseId?> AssignAsync(StoreKey key, TimeSpan? lifetime, CancellationToken cancellationToken)
    {
        if (_ofKeys.Remove(key, out var former))
        {
            former.Keys--;
        }

        if (lifetime is null)
        {
            return null;
        }

        var timeToLive = TimeToLiveFor(lifetime.Value);
        var lease = Array.Find(_all, each => each.TimeToLive == timeToLive && each.Keys < MaxKeys);
        if (lease is null)
        {
            lease = new StandIn(await store.MakeLeaseAsync(timeToLive, cancellationToken), timeToLive);
            _all = [.. _all, lease];
        }

        lease.Keys++;
        _ofKeys[key] = lease;
        return lease.Id;
    }

    /// <summary>Renews all leases until it is cancelled.</summary>
    /// <exception cref="StoreException">The store did not answer, or a lease has ended and its keys are gone.</exception>
    public async Task KeepAliveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(KeepAliveInterval, time, cancellationToken);
            if ((await store.KeepLeasesAsync(_all.Select(static lease => lease.Id), cancellationToken)).Contains(false))
            {
                throw new StoreException(ErrorCode.LeaseEnded, "A lease of the mirror has ended in the store.");
            }
        }
    }

    private sealed class StandIn(LeaseId id, TimeSpan timeToLive)
    {
        public LeaseId Id => id;

        public TimeSpan TimeToLive => timeToLive;

        public int Keys { get; set; }
    }
}
