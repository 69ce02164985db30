namespace OrleansStore.Service.Admission;

/// <summary>The lanes and the counts of one <see cref="FlowId"/>. The lock of the <see cref="FairGate"/> guards it.</summary>
internal sealed class Flow(FlowId id, string user)
{
    private const int MaxQuietRequests = 50;

    private readonly List<Lane> _lanes = [];
    private long _second;
    private (int Ended, int Refused) _current;
    private (int Ended, int Refused) _previous;

    public FlowId Id => id;

    public MonotonicTime LastUsed { get; private set; }

    public bool HasWaiters => _lanes.Exists(static lane => lane.Waiters.Count > 0);

    public bool IsIdle => !HasWaiters && _lanes.TrueForAll(static lane => lane.Running == 0);

    public bool IsBusy => _current.Ended + _previous.Ended > MaxQuietRequests;

    /// <summary>The refusals of this second and the last one.</summary>
    public int RecentRefusals => _current.Refused + _previous.Refused;

    public Lane LaneOf(WorkKind kind, MonotonicTime now)
    {
        foreach (var lane in _lanes)
        {
            if (lane.Kind == kind)
            {
                return lane;
            }
        }

        _lanes.Add(new Lane(this, kind, now));
        return _lanes[^1];
    }

    public void Count(bool isRefused, MonotonicTime now)
    {
        Advance(now);
        LastUsed = now;
        (isRefused ? ref _current.Refused : ref _current.Ended)++;
    }

    public FlowStatus Describe(MonotonicTime now)
    {
        Advance(now);
        var (running, waiting) = (_lanes.Sum(static lane => lane.Running), _lanes.Sum(static lane => lane.Waiters.Count));
        return new(id.Keyspace, user, running, waiting, _previous.Ended, _previous.Refused);
    }

    public string DescribeBacklog(WorkKind kind) =>
        $"The user {user} sends {kind.Name} to the keyspace {id.Keyspace} faster than this silo serves them. Nothing was changed. Retry after a delay.";

    private void Advance(MonotonicTime now)
    {
        if (now.Ticks / TimeSpan.TicksPerSecond is var second && second != _second)
        {
            (_previous, _current, _second) = (second == _second + 1 ? _current : default, default, second);
        }
    }
}
