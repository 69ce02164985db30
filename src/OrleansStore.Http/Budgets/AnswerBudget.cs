using OrleansStore.Service.Admission;

namespace OrleansStore.Http.Budgets;

/// <summary>The memory budget, in bytes, for the responses and watch events that clients have not read yet. Safe for concurrent use.</summary>
/// <remarks>
/// <para>If a request needs more than is free, pages that are being read slowly are ended early first. Their clients continue with the cursor, and meanwhile
/// use only the server's output buffer. If that is not enough, the request gets a shorter page, down to a useful minimum, or is refused.</para>
/// <para>A value cannot end early, so a slow client keeps its reservation until it has read the value. The next request is refused instead.</para>
/// <para>Whole ranges and watch events wait for their memory. They get only three quarters of the budget, so the rest stays free for other requests.</para>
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

    // One queue for each power of two, so that a large response does not hold up smaller ones.
    private readonly LinkedList<Waiter>[] _queues = [.. Enumerable.Range(0, 64).Select(static _ => new LinkedList<Waiter>())];
    private int _waiting;
    private long _used;
    private long _shortened;
    private long _refused;
    private long _stalled;

    public TimeProvider Time => time;

    /// <summary>The lock of the budget. Pages use it too, because they and the budget call each other.</summary>
    public Lock Gate => _lock;

    /// <summary>How long a client may stop reading a response before it is disconnected.</summary>
    public TimeSpan StallTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Returns whether the silo will soon refuse writes unless memory is freed.</summary>
    public Func<bool> IsMemoryScarce { get; init; } = static () => false;

    public long Capacity => capacity;

    /// <summary>The most memory that the records of one response may have.</summary>
    public long LargestAnswerBytes { get; init; }

    /// <summary>Whether the results of writes, which cannot be refused, have taken more than the budget.</summary>
    public bool IsOverdrawn => Used > capacity;

    /// <summary>The number of responses and events that wait for memory.</summary>
    public long Waiting => Volatile.Read(ref _waiting);

    /// <summary>The memory for flows that find the budget used up.</summary>
    public Overflow Overflow { get; } = new(capacity);

    /// <summary>The bytes held now.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>The pages that had to end early.</summary>
    public long Shortened => Volatile.Read(ref _shortened);

    /// <summary>The number of responses that were refused for lack of memory.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>The number of clients that were disconnected because they stopped reading.</summary>
    public long Stalled => Volatile.Read(ref _stalled);

    public static StoreException Throttled() => new(ErrorCode.Throttled, Refusal, isTransient: true);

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
                CountRefused();
                return 0;
            }

            Interlocked.Add(ref _used, taken);
            return taken;
        }
    }

    /// <summary>Waits for memory, which must be released with <see cref="Return"/>. Nothing is reserved if the wait is cancelled.</summary>
    /// <param name="bytes">At most half of the capacity.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task TakeAsync(long bytes, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> place;
        lock (_lock)
        {
            while (!HasRoomForWaiter(bytes) && TryShorten())
            {
            }

            place = _queues[long.Log2(bytes)].AddLast(new Waiter(bytes));
            Interlocked.Increment(ref _waiting);
            AdmitWaiters();
        }

        await using (cancellationToken.Register(() => Cancel(place, cancellationToken)))
        {
            await place.Value.Task;
        }
    }

    /// <summary>Releases memory. A negative number reserves memory without a check, for a record that is larger than its page.</summary>
    public void Return(long bytes)
    {
        Interlocked.Add(ref _used, -bytes);
        if (bytes > 0 && Waiting > 0)
        {
            lock (_lock)
            {
                AdmitWaiters();
            }
        }
    }

    /// <summary>Counts a request that got no memory.</summary>
    public void CountRefused() => Interlocked.Increment(ref _refused);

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

    private bool HasRoomForWaiter(long bytes) => Used + bytes <= capacity / 4 * 3;

    private void AdmitWaiters()
    {
        foreach (var queue in _queues)
        {
            while (queue.First is { Value: var waiter } && HasRoomForWaiter(waiter.Bytes))
            {
                queue.RemoveFirst();
                Interlocked.Decrement(ref _waiting);
                Interlocked.Add(ref _used, waiter.Bytes);
                waiter.SetResult();
            }
        }
    }

    private void Cancel(LinkedListNode<Waiter> place, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (place.List is { } queue)
            {
                queue.Remove(place);
                Interlocked.Decrement(ref _waiting);
                place.Value.SetCanceled(cancellationToken);
                AdmitWaiters();
            }
        }
    }

    private sealed class Waiter(long bytes) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Bytes => bytes;
    }
}
