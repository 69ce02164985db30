using OrleansStore.Service.Memory;

namespace OrleansStore.Service.Replicas;

/// <content>Drives all buckets from one timer.</content>
public sealed partial class BucketSilo
{
    private readonly Queue<BucketHost> _waitingForActivation = new();
    private int _activating;

    // The total snapshot size of the buckets that are being loaded. Guarded by _gate.
    private long _activatingBytes;
    private int _isTicking;
    private string? _clockSkew;

    /// <summary>
    /// Brings a bucket into memory when its turn comes: a storm of wake-ups must not load everything at once (invariant "everything is bounded").
    /// </summary>
    internal void Activate(BucketHost host)
    {
        lock (_gate)
        {
            _waitingForActivation.Enqueue(host);
        }

        ActivateWaiting();
    }

    /// <summary>Starts to load the waiting buckets in order, as long as the limits allow.</summary>
    private void ActivateWaiting()
    {
        while (TakeNextToActivate() is { } next)
        {
            var (host, bytes) = next;
            RunInBackground(async () =>
            {
                try
                {
                    await host.ActivateAsync();
                }
                finally
                {
                    lock (_gate)
                    {
                        _activating--;
                        _activatingBytes -= bytes;
                    }

                    ActivateWaiting();
                }
            });
        }
    }

    private (BucketHost Host, long Bytes)? TakeNextToActivate()
    {
        lock (_gate)
        {
            if (!_waitingForActivation.TryPeek(out var next))
            {
                return null;
            }

            var bytes = _storage?.Snapshots.Newest(next.Bucket)?.SizeBytes ?? 0;
            if (!HasMemoryToActivate(bytes))
            {
                return null;
            }

            _waitingForActivation.Dequeue();
            _activating++;
            _activatingBytes += bytes;
            return (next, bytes);
        }
    }

    private void Tick()
    {
        // A tick that takes longer than the interval swallows the next ones: after a pause one is delivered, never a burst.
        if (Interlocked.Exchange(ref _isTicking, 1) != 0)
        {
            return;
        }

        Run(() =>
        {
            try
            {
                TickCuts();
                CheckClock();
                RefreshClusterView();
                CountReach();
                FindLockedKeys();
                CatchUp();
                FollowTopology();
                FollowLearners();
                TickHosts();
                WakeWaiting();
                ExpireCalls();
                ExpireFollowers();
                ExpirePositionQueries();
                ExpireTransfers();
                CheckSpace();
            }
            catch (Exception reason)
            {
                // Log the error and keep ticking, because all timeouts of the buckets depend on ticks.
                LogBackgroundFailed(reason);
            }
            finally
            {
                Volatile.Write(ref _isTicking, 0);
            }
        });
    }

    private void TickCuts()
    {
        Cuts.Tick(Now);
        if (Memory.State >= MemoryState.Full)
        {
            // Writes matter more than a backup, which can read from another replica or start over.
            Array.ForEach(Cuts.Marks, static mark => mark.DiscardOutdated());
        }
    }

    private void TickHosts()
    {
        if (_isTickedStale)
        {
            // Clear the flag before reading the hosts. A host that is added or removed in between sets it again.
            _isTickedStale = false;
            _ticked = [.. _active.Values];
        }

        var batch = Messenger.RentBatch();
        foreach (var host in _ticked)
        {
            host.Tick(batch);
        }

        Messenger.SendBatch(batch);
    }

    private void CheckClock()
    {
        // Both ticks and link changes call this. The lock ensures that the later measurement wins.
        lock (_gate)
        {
            var skew = _environment.Links.OwnClock;
            if (skew is null != _clockSkew is null)
            {
                if (skew is null)
                {
                    LogClockAgrees();
                }
                else
                {
                    LogClockSkew(skew);
                }
            }

            _clockSkew = skew;
            MayLead = skew is null && !_isStopping;
        }
    }
}
