namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Counts the ticks that one bucket skips while its replica has nothing to do. The tick loop counts, and turns set the next due tick.</summary>
internal sealed class TickCounter
{
    private int _skipped;
    private int _untilDue = 1;

    // 1 while a tick waits in the mailbox.
    private int _isQueued;

    /// <summary>Counts a tick as skipped, unless it is due or forced.</summary>
    public bool TrySkip(bool isForced)
    {
        if (Interlocked.Increment(ref _skipped) < Volatile.Read(ref _untilDue) && !isForced)
        {
            return true;
        }

        Interlocked.Decrement(ref _skipped);
        return false;
    }

    /// <summary>Returns and resets the number of skipped ticks. It is capped, so that a pause or a long turn does not make the replica's timers jump.</summary>
    public int TakeSkipped() => Math.Min(Interlocked.Exchange(ref _skipped, 0), _untilDue);

    /// <summary>Sets how many ticks may pass until one must be delivered.</summary>
    public void SetDueIn(int ticks) => Volatile.Write(ref _untilDue, ticks);

    /// <summary>Returns whether a tick may be posted. At most one waits in the mailbox, so that no burst follows a pause.</summary>
    public bool TryMarkQueued() => Interlocked.Exchange(ref _isQueued, 1) == 0;

    public void ClearQueued() => Volatile.Write(ref _isQueued, 0);
}
