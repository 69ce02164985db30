using OrleansStore.Service.Admission;

namespace OrleansStore.Http.Budgets;

/// <summary>Limits the number of requests that the store works on concurrently. Safe for concurrent use.</summary>
/// <remarks>A request holds no slot while it waits for its body or for the client to read the response, so slow clients cannot block others.</remarks>
/// <param name="capacity">The maximum number of requests.</param>
internal sealed class RequestGate(int capacity)
{
    /// <summary>The message for a refused request.</summary>
    public const string Refusal = "The server is handling too many requests. Nothing was changed. Retry later.";

    private int _count;
    private long _refused;

    /// <summary>The slots for flows that find all others taken.</summary>
    public Overflow Overflow { get; } = new(capacity);

    /// <summary>The requests that were refused.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Whether a request that arrives now would need the overflow. This allows a refusal before the body is read.</summary>
    public bool IsFull => Volatile.Read(ref _count) >= capacity;

    /// <summary>Takes a slot, which must be released with <see cref="Exit"/>.</summary>
    public bool TryEnter()
    {
        if (Interlocked.Increment(ref _count) <= capacity)
        {
            return true;
        }

        Exit();
        return false;
    }

    /// <summary>Releases a slot.</summary>
    public void Exit() => Interlocked.Decrement(ref _count);

    /// <summary>Counts a request that was refused.</summary>
    public void CountRefused() => Interlocked.Increment(ref _refused);
}
