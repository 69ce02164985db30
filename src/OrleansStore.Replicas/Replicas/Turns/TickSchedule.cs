namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Numbers the ticks of a process, and knows the first one at which a bucket may be due. Earlier ticks need no pass over the buckets.</summary>
/// <remarks>Only the tick loop begins and completes ticks. The other members are safe for concurrent use.</remarks>
internal sealed class TickSchedule
{
    private long _completed;
    private long _earliestDue;

    /// <summary>The number of the last tick whose pass has ended. Turns count from it, so that a bucket does not skip the tick whose pass is running.</summary>
    public long Completed => Volatile.Read(ref _completed);

    /// <summary>Returns whether a bucket may be due at the next tick. If so, the caller must pass over all buckets and report their due ticks again.</summary>
    public bool TryBeginPass()
    {
        if (Volatile.Read(ref _earliestDue) > _completed + 1)
        {
            return false;
        }

        // A turn stores its due tick and then reports it, so either the pass sees it or the report follows this reset.
        Interlocked.Exchange(ref _earliestDue, long.MaxValue);
        return true;
    }

    public void CompleteTick() => Volatile.Write(ref _completed, _completed + 1);

    /// <summary>Makes sure that there is a pass at the given tick, or at the next one if that tick is over.</summary>
    public void ReportDue(long tick)
    {
        var seen = Volatile.Read(ref _earliestDue);
        while (tick < seen && Interlocked.CompareExchange(ref _earliestDue, tick, seen) is var found && found != seen)
        {
            seen = found;
        }
    }
}
