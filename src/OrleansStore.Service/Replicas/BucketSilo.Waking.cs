namespace OrleansStore.Service.Replicas;

/// <content>Buckets that are woken because of something that is due, was missed, or has changed: no caller waits for them.</content>
public sealed partial class BucketSilo
{
    // Thousands of elections at a time end no sooner than one after the other. They only keep the processors from the links meanwhile, which break, and all votes under way are lost. So new ones
    // begin as others end; buckets whose leader is up to another datacenter cost less, and are woken meanwhile.
    private const int MaxWakesPerTick = 128;
    private const int MaxCampaigns = 64;
    private static readonly TimeSpan CampaignPatience = TimeSpan.FromSeconds(1);

    // Buckets that want to be woken, the next one first. Guarded by _gate.
    private readonly SortedSet<(WallTime At, BucketId Bucket)> _due = [];
    private readonly Dictionary<BucketId, WallTime> _dueAt = [];

    // Buckets that could not be woken, and when to try again: by the clock that nobody sets back. Guarded by _gate.
    private readonly Dictionary<BucketId, MonotonicTime> _repeatAt = [];

    // Buckets to be woken for which no caller waits, in order; those that were woken to campaign and have no leader yet; and how many more may be woken before the next tick. Guarded by _gate.
    private readonly Queue<BucketId> _toWake = [];
    private readonly HashSet<BucketId> _isToWake = [];
    private readonly List<(BucketId Bucket, MonotonicTime Since)> _campaigning = [];
    private int _wakesLeft = MaxWakesPerTick;

    /// <summary>Wakes a bucket once more, soon: storage could not be reached when its time had come.</summary>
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

    /// <summary>Called with each tick: wakes those whose time has come, and as many of those that wait as a tick may.</summary>
    private void WakeWaiting()
    {
        lock (_gate)
        {
            _wakesLeft = MaxWakesPerTick;
            _campaigning.RemoveAll(woken => Now - woken.Since > CampaignPatience || HasLeader(woken.Bucket));
        }

        while (TakeDue() is { } bucket)
        {
            WakeInTurn(bucket);
        }

        BeginToWakeWaiting();
    }

    /// <summary>Wakes a bucket for which no caller waits: at once, unless so many were woken since the last tick that others wait, too.</summary>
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
