using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Turns;

/// <summary>The input queue of one bucket, and the right to run its next turn. It uses almost no memory while empty, as it is for most buckets.</summary>
/// <remarks>Any thread may post. Only the holder of the turn may take inputs.</remarks>
/// <param name="turn">Processes the inputs, and calls <see cref="ReleaseTurn"/> afterwards.</param>
/// <param name="scheduler">Runs the turns.</param>
internal sealed class Mailbox(IThreadPoolWorkItem turn, TurnScheduler scheduler)
{
    // A prime number, so that callers who take turns are all sampled.
    private const int SamplePeriod = 13;

    private readonly Lock _gate = new();
    private Queue<HostInput>? _inputs;
    private volatile int _count;

    // 1 while a turn runs or is scheduled. The thread that sets it owns the state of the bucket.
    private int _isTurnReserved;
    private int _queuedRequests;
    private long _turnTicks;

    /// <summary>Whether the mailbox is empty. This takes no lock, because every turn ends with it, even that of a heartbeat.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>The number of waiting inputs.</summary>
    public int Count => _count;

    /// <summary>The number of requests that were admitted and have not been processed, including those that a backup has deferred.</summary>
    public int QueuedRequests => Volatile.Read(ref _queuedRequests);

    /// <summary>The number of requests since the start. Only the holder of the turn changes it.</summary>
    public long ProcessedRequests { get; private set; }

    /// <summary>A sample of those requests, while the bucket has several slots. Another thread may read its two counts at different moments.</summary>
    public HalfLoad Halves { get; private set; }

    /// <summary>The time that the scheduled turns have taken since the start.</summary>
    public TimeSpan TurnTime => new(Interlocked.Read(ref _turnTicks));

    /// <summary>Adds an input, and schedules a turn unless one is running or scheduled.</summary>
    public void Post(HostInput input)
    {
        Add(input);
        Schedule();
    }

    /// <summary>Adds an input without starting a worker. <see cref="TurnScheduler.Wake"/> must follow the last input of the batch.</summary>
    public void PostInBatch(HostInput input)
    {
        Add(input);
        if (TryReserveTurn())
        {
            scheduler.Add(turn);
        }
    }

    /// <summary>Counts a request that will be posted, unless the given number is already queued. <see cref="CountProcessedRequest"/> must follow.</summary>
    public bool TryAdmit(int maxRequests)
    {
        if (QueuedRequests >= maxRequests)
        {
            return false;
        }

        Interlocked.Increment(ref _queuedRequests);
        return true;
    }

    public void CountTurn(TimeSpan time) => Interlocked.Add(ref _turnTicks, time.Ticks);

    public void CountProcessedRequest(BucketRequest request, BucketReplica? replica)
    {
        Interlocked.Decrement(ref _queuedRequests);
        if (++ProcessedRequests % SamplePeriod == 0 && replica?.State is { } state && state.Policy.ShareAfter(state.Range.Splits).Slots is > 1 and var slots)
        {
            Halves = Halves.Add(request, slots);
        }
    }

    /// <summary>Schedules a turn unless one is running or scheduled.</summary>
    public void Schedule()
    {
        if (TryReserveTurn())
        {
            scheduler.Add(turn);
            WakeupScope.Wake(scheduler);
        }
    }

    /// <summary>Reserves the next turn for the caller, who must run it.</summary>
    public bool TryReserveTurn() => Interlocked.Exchange(ref _isTurnReserved, 1) == 0;

    /// <summary>
    /// Ends a turn. The caller must check for inputs afterwards: a producer adds its input first and then tries to reserve the turn, so one of the two sees
    /// the other.
    /// </summary>
    public void ReleaseTurn() => Interlocked.Exchange(ref _isTurnReserved, 0);

    /// <summary>Returns the next input without removing it.</summary>
    public bool TryPeek([MaybeNullWhen(false)] out HostInput input)
    {
        if (IsEmpty)
        {
            input = null;
            return false;
        }

        lock (_gate)
        {
            return _inputs!.TryPeek(out input);
        }
    }

    /// <summary>Removes the input that <see cref="TryPeek"/> has returned.</summary>
    public void Drop()
    {
        lock (_gate)
        {
            _inputs!.Dequeue();
            _count = _inputs.Count;
        }
    }

    /// <summary>Releases the queue's memory if the mailbox is empty.</summary>
    public void Trim()
    {
        lock (_gate)
        {
            _inputs = _inputs is { Count: > 0 } inputs ? inputs : null;
        }
    }

    private void Add(HostInput input)
    {
        lock (_gate)
        {
            (_inputs ??= new Queue<HostInput>()).Enqueue(input);
            _count = _inputs.Count;
        }
    }
}
