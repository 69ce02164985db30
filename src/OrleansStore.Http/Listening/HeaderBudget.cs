namespace OrleansStore.Http.Listening;

/// <summary>The memory that the large request lines and headers of all connections may take. Safe for concurrent use.</summary>
/// <remarks>
/// The size of a request is that of its headers plus twice that of its URL. Each byte beyond 4 KiB takes two bytes of the budget, until the connection's next
/// request.
/// </remarks>
internal sealed class HeaderBudget(long maxBytes)
{
    /// <summary>A request line and headers of up to this size need no reservation.</summary>
    public const int FreeLength = 4096;

    private long _bytes;

    /// <summary>Returns the memory to reserve for headers of a length. The server keeps them as strings.</summary>
    public static long BytesFor(long length) => sizeof(char) * Math.Max(0, length - FreeLength);

    /// <summary>Changes a reservation, unless it would grow beyond the budget.</summary>
    public bool TryResize(ref long reserved, long wanted)
    {
        var growth = wanted - reserved;
        if (growth != 0 && Interlocked.Add(ref _bytes, growth) > maxBytes && growth > 0)
        {
            Interlocked.Add(ref _bytes, -growth);
            return false;
        }

        reserved = wanted;
        return true;
    }

    public void Release(ref long reserved) => TryResize(ref reserved, 0);
}
