namespace OrleansStore.Service.Routing.Calls;

/// <summary>Limits the number of concurrent operations. Safe for concurrent use.</summary>
/// <param name="max">The bound; above 0.</param>
internal sealed class InFlightLimit(int max)
{
    private int _count;

    /// <summary>How many are under way.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Takes a slot, which <see cref="Exit"/> releases.</summary>
    /// <returns>False if no slot is free.</returns>
    public bool TryEnter()
    {
        if (Interlocked.Increment(ref _count) <= max)
        {
            return true;
        }

        Interlocked.Decrement(ref _count);
        return false;
    }

    public void Exit() => Interlocked.Decrement(ref _count);
}
