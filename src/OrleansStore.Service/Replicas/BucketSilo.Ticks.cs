namespace OrleansStore.Service.Replicas;

/// <content>The passage of time: one timer for all buckets.</content>
public sealed partial class BucketSilo
{
    private readonly Queue<BucketHost> _waitingForActivation = new();
    private int _activating;

    // The snapshots of the buckets that are being brought into memory. Guarded by _gate.
    private long _activatingBytes;
    private int _isTicking;
    private string? _clockComplaint;

    /// <summary>Brings a bucket into memory when its turn comes: a storm of wake-ups must not load everything at once (invariant "everything is bounded").</summary>
    internal void Activate(BucketHost host)
    {
        lock (_gate)
        {
            _waitingForActivation.Enqueue(host);
        }

        ActivateWaiting();
    }

    /// <summary>Begins to bring in those that wait, in order, as long as there is room for the next one.</summary>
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
            if (!HasRoomToActivate(bytes))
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
                ExpireQuestions();
                ExpireTransfers();
                CheckSpace();
            }
            catch (Exception reason)
            {
                // The edge of a driver task. The next tick goes on: without ticks no bucket would notice anything any more.
                LogBackgroundFailed(reason);
            }
            finally
            {
                Volatile.Write(ref _isTicking, 0);
            }
        });
    }

    private void TickHosts()
    {
        if (_isTickedStale)
        {
            // 1. The mark is taken off. 2. The hosts are read. A host that is added or removed in between sets it again.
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
        // Ticks call this, and links that come up: the later look must win.
        lock (_gate)
        {
            var complaint = _environment.Links.OwnClock;
            if (complaint is null != _clockComplaint is null)
            {
                if (complaint is null)
                {
                    LogClockAgrees();
                }
                else
                {
                    LogClockSkew(complaint);
                }
            }

            _clockComplaint = complaint;
            MayLead = complaint is null && !_isStopping;
        }
    }
}
