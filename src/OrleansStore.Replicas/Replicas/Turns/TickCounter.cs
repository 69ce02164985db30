namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Counts the ticks that one bucket skips while its replica has nothing to do. Turns set the next due tick, and the tick loop only reads it.</summary>
internal sealed class TickCounter(TickSchedule schedule)
{
    // The number of the last tick that was delivered or counted as skipped. Both the tick loop and turns advance it.
    private long _counted;
    private int _skipped;
    private int _untilDue = 1;
    private long _due;

    // 1 while a tick waits in the mailbox.
    private int _isQueued;

    /// <summary>The number of the next tick that must be delivered.</summary>
    public long Due => Volatile.Read(ref _due);

    /// <summary>Notes that the tick loop delivers the current tick, so that it does not count as skipped.</summary>
    public void OnDelivering()
    {
        if (AdvanceTo(schedule.Completed + 1) is > 1 and var passed)
        {
            Interlocked.Add(ref _skipped, passed - 1);
        }
    }

    /// <summary>Returns and resets the number of skipped ticks. It is capped, so that a pause or a long turn does not make the replica's timers jump.</summary>
    public int TakeSkipped() => (int)Math.Clamp((long)Interlocked.Exchange(ref _skipped, 0) + AdvanceTo(schedule.Completed), 0, _untilDue);

    /// <summary>Sets how many ticks may pass until one must be delivered.</summary>
    public void SetDueIn(int ticks)
    {
        var due = Volatile.Read(ref _counted) + ticks;
        _untilDue = ticks;
        if (due != _due)
        {
            Interlocked.Exchange(ref _due, due);
            schedule.ReportDue(due);
        }
    }

    /// <summary>Makes the bucket due at the next multiple of an interval, together with all other buckets that use this interval.</summary>
    public void SetDueAtMultipleOf(int ticks) => SetDueIn(ticks - (int)(Volatile.Read(ref _counted) % ticks));

    /// <summary>Returns whether a tick may be posted. At most one waits in the mailbox, so that no burst follows a pause.</summary>
    public bool TryMarkQueued() => Interlocked.Exchange(ref _isQueued, 1) == 0;

    /// <summary>Lets the next tick be posted. The turn then sees any cluster view for which a tick could not be posted before.</summary>
    public void ClearQueued() => Interlocked.Exchange(ref _isQueued, 0);

    /// <returns>The number of ticks by which the count advanced.</returns>
    private int AdvanceTo(long tick)
    {
        var seen = Volatile.Read(ref _counted);
        while (seen < tick && Interlocked.CompareExchange(ref _counted, tick, seen) is var found && found != seen)
        {
            seen = found;
        }

        return (int)Math.Clamp(tick - seen, 0, int.MaxValue);
    }
}
