namespace OrleansStore.Service.Replicas;

/// <content>Wakes buckets in the background for due work, missed writes and topology changes.</content>
public sealed partial class BucketSilo
{
    // Thousands of concurrent elections finish no sooner than sequential ones. They starve the links of processor time, so the links break and the votes in
    // flight are lost. New elections therefore start as others end. Buckets that another datacenter should lead are cheaper, and are woken meanwhile.
    private const int MaxWakesPerTick = 128;
    private const int MaxCampaigns = 64;
    private static readonly TimeSpan CampaignTimeout = TimeSpan.FromSeconds(1);

    // Buckets that want to be woken, the next one first. Guarded by _gate.
    private readonly SortedSet<(WallTime At, BucketId Bucket)> _due = [];
    private readonly Dictionary<BucketId, WallTime> _dueAt = [];

    // Buckets that could not be woken, with their retry times on the monotonic clock. Guarded by _gate.
    private readonly Dictionary<BucketId, MonotonicTime> _repeatAt = [];

    // The queue of background wake-ups, the woken buckets that still campaign, and the wake-ups left for this tick. Guarded by _gate.
    private readonly Queue<BucketId> _toWake = [];
    private readonly HashSet<BucketId> _isToWake = [];
    private readonly List<(BucketId Bucket, MonotonicTime Since)> _campaigning = [];
    private int _wakesLeft = MaxWakesPerTick;

    /// <summary>Schedules another wake-up soon, because storage was unreachable when the bucket was due.</summary>
    internal void WakeLater(BucketHost host)
    {
        lock (_gate)
        {
            _repeatAt[host.Bucket] = Now + RepeatAfter;
        }
    }

    internal void OnWakeAtChanged(BucketHost host) => Schedule(host.Bucket, host.WakeAt);

    private void Schedule(BucketId bucket, WallTime? at)
    {
        lock (_gate)
        {
            if (_dueAt.Remove(bucket, out var previous))
            {
                _due.Remove((previous, bucket));
            }

            if (at is { } time)
            {
                _dueAt[bucket] = time;
                _due.Add((time, bucket));
            }
        }
    }

    /// <summary>Called with each tick. Wakes due and queued buckets, up to the limit for one tick.</summary>
    private void WakeWaiting()
    {
        lock (_gate)
        {
            _wakesLeft = MaxWakesPerTick;
            _campaigning.RemoveAll(woken => Now - woken.Since > CampaignTimeout || HasLeader(woken.Bucket));
        }

        while (TakeDue() is { } bucket)
        {
            WakeInTurn(bucket);
        }

        BeginToWakeWaiting();
    }

    /// <summary>Wakes a bucket in the background: immediately, or later if the limit for this tick is reached.</summary>
    private void WakeInTurn(BucketId bucket)
    {
        lock (_gate)
        {
            if (_isToWake.Add(bucket))
            {
                _toWake.Enqueue(bucket);
            }
        }

        BeginToWakeWaiting();
    }

    private void BeginToWakeWaiting()
    {
        while (TakeToWake() is { } bucket)
        {
            BeginToWake(bucket);
        }
    }

    private BucketId? TakeToWake()
    {
        lock (_gate)
        {
            if (_wakesLeft <= 0 || _campaigning.Count >= MaxCampaigns || !_toWake.TryDequeue(out var bucket))
            {
                return null;
            }

            _wakesLeft--;
            _isToWake.Remove(bucket);
            if (_clusterView.FirstToLead(LeadersOf(bucket)) == Local)
            {
                _campaigning.Add((bucket, Now));
            }

            return bucket;
        }
    }

    private bool HasLeader(BucketId bucket) => _active.TryGetValue(bucket, out var host) && host.LastStatus is { } status && status.Leader != ReplicaId.None;

    private BucketId? TakeDue()
    {
        lock (_gate)
        {
            foreach (var (refused, at) in _repeatAt)
            {
                if (at <= Now)
                {
                    _repeatAt.Remove(refused);
                    return refused;
                }
            }

            if (_due.Count == 0 || _due.Min.At > Wall)
            {
                return null;
            }

            var bucket = _due.Min.Bucket;
            _due.Remove(_due.Min);
            _dueAt.Remove(bucket);
            return bucket;
        }
    }

    /// <summary>Wakes a bucket because something is due: here, or where its actor is.</summary>
    private void BeginToWake(BucketId bucket)
    {
        if (_left.ContainsKey(bucket) || HostOf(bucket) is not { } host)
        {
            return;
        }

        if (Gate.IsHere(bucket))
        {
            host.Post(new HostInput.Due());
            return;
        }

        RunInBackground(async () =>
        {
            if (!await Gate.WakeAsync(bucket))
            {
                WakeLater(host);
            }
        });
    }
}
