namespace OrleansStore.Http.Budgets;

/// <summary>The memory budget, in bytes, for values and pages that clients have not read yet. Safe for concurrent use.</summary>
/// <remarks>
/// <para>If a request needs more than is free, pages that are being read slowly are ended early first. Their clients continue with the cursor, and meanwhile
/// use only the server's output buffer. If that is not enough, the request gets a shorter page, down to a useful minimum, or is refused.</para>
/// <para>A value cannot end early, so a slow client keeps its reservation until it has read the value. The next request is refused instead.</para>
/// </remarks>
/// <param name="capacity">The bound, in bytes.</param>
/// <param name="time">Measures how long pages take.</param>
internal sealed class AnswerBudget(long capacity, TimeProvider time)
{
    /// <summary>A page is given this time before it may have to end early.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>The message for a refused request.</summary>
    public const string Refusal = "The server is out of memory for responses that clients have not read yet. Retry later.";

    private readonly Lock _lock = new();

    // The oldest first.
    private readonly LinkedList<PendingPage> _pages = [];
    private long _used;
    private long _shortened;
    private long _refused;
    private long _stalled;

    public TimeProvider Time => time;

    /// <summary>How long a client may stop reading a response before it is disconnected.</summary>
    public TimeSpan StallTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>The bytes held now.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>The pages that had to end early.</summary>
    public long Shortened => Volatile.Read(ref _shortened);

    /// <summary>The number of responses that were refused for lack of memory.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>The number of clients that were disconnected because they stopped reading.</summary>
    public long Stalled => Volatile.Read(ref _stalled);

    /// <summary>Reserves memory for a response.</summary>
    /// <param name="least">The smallest useful number of bytes; above 0.</param>
    /// <param name="wanted">The largest useful number of bytes.</param>
    /// <returns>The reserved bytes, which must be released with <see cref="Return"/>, or 0 if too little is free.</returns>
    public long Take(long least, long wanted)
    {
        // With a small budget, one page could otherwise take all of it and leave nothing for the next request.
        wanted = Math.Max(least, Math.Min(wanted, capacity / 4 * 3));
        lock (_lock)
        {
            while (capacity - Used < wanted && TryShorten())
            {
            }

            // If more than a quarter is in use, take only half of the rest, so that later requests get a share.
            var free = capacity - Used;
            var taken = Math.Min(wanted, free >= capacity / 4 * 3 ? free : Math.Max(free / 2, least));
            if (taken < least || taken > free)
            {
                _refused++;
                return 0;
            }

            Interlocked.Add(ref _used, taken);
            return taken;
        }
    }

    /// <summary>Releases memory. A negative number reserves memory without a check, for a record that is larger than its page.</summary>
    public void Return(long bytes) => Interlocked.Add(ref _used, -bytes);

    /// <summary>Counts a caller that was cut off.</summary>
    public void CountStalled() => Interlocked.Increment(ref _stalled);

    /// <summary>Registers a page that may be ended early, until <see cref="Remove"/> is called.</summary>
    public LinkedListNode<PendingPage> Add(PendingPage page)
    {
        lock (_lock)
        {
            return _pages.AddLast(page);
        }
    }

    /// <summary>Unregisters a page.</summary>
    public void Remove(LinkedListNode<PendingPage> page)
    {
        lock (_lock)
        {
            if (page.List is not null)
            {
                _pages.Remove(page);
            }
        }
    }

    private bool TryShorten()
    {
        if (_pages.First is not { Value: var page } || time.GetElapsedTime(page.Started) < Grace)
        {
            return false;
        }

        _pages.RemoveFirst();
        if (page.TryEndEarly())
        {
            _shortened++;
        }

        return true;
    }
}
