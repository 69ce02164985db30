namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Work on a queue that the first claim after a certain time does. It is due at once when it is created. Safe for concurrent use.</summary>
internal sealed class Chore
{
    private readonly Lock _lock = new();
    private WallTime _due;

    public WallTime Due
    {
        get
        {
            lock (_lock)
            {
                return _due;
            }
        }
    }

    /// <summary>Brings the work forward to a time. Returns false if it was due by then anyway.</summary>
    public bool Advance(WallTime time)
    {
        lock (_lock)
        {
            var isEarlier = time < _due;
            _due = isEarlier ? time : _due;
            return isEarlier;
        }
    }

    /// <summary>Does the work if it is due. The work returns its next time, and stays due if it throws.</summary>
    public async Task RunIfDueAsync(WallTime now, Func<Task<WallTime>> workAsync)
    {
        WallTime next;
        lock (_lock)
        {
            if (_due > now)
            {
                return;
            }

            (next, _due) = (_due, WallTime.Max);
        }

        try
        {
            next = await workAsync();
        }
        finally
        {
            Advance(next);
        }
    }
}
