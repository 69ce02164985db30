using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Replication;

/// <summary>The appends that were sent to one follower and not yet acknowledged: a queue with a bound in messages and in bytes.</summary>
/// <remarks>The byte bound may be exceeded by the last message, so that one message larger than the bound can still be sent.</remarks>
/// <param name="maxMessages">The maximum number of messages; above 0.</param>
/// <param name="maxBytes">No message is added once this many bytes are in flight; 0 means no limit.</param>
internal sealed class InflightWindow(int maxMessages, long maxBytes)
{
    // A ring buffer that grows on demand, because most followers need only a few slots.
    private (LogIndex Last, long Bytes)[] _ring = [];
    private int _start;
    private long _bytes;

    public int Count { get; private set; }

    public long Bytes => _bytes;

    /// <summary>The factor of both bounds. After it is lowered, the window stays full until enough has been acknowledged.</summary>
    public int Factor { get; set; } = 1;

    public bool IsFull => Count >= (long)Factor * maxMessages || (maxBytes != 0 && _bytes / Factor >= maxBytes);

    /// <summary>Records a message whose last entry is at <paramref name="last"/>.</summary>
    public void Add(LogIndex last, long bytes)
    {
        Invariant.Check(!IsFull, $"the window is full: {Count} messages, {_bytes} bytes");
        if (Count == _ring.Length)
        {
            Grow();
        }

        _ring[(_start + Count) % _ring.Length] = (last, bytes);
        Count++;
        _bytes += bytes;
    }

    /// <summary>Forgets the messages whose last entry is at or below <paramref name="acknowledged"/>.</summary>
    public void FreeTo(LogIndex acknowledged)
    {
        while (Count > 0 && _ring[_start].Last <= acknowledged)
        {
            _bytes -= _ring[_start].Bytes;
            _start = (_start + 1) % _ring.Length;
            Count--;
        }
    }

    /// <summary>Forgets all messages.</summary>
    public void Clear()
    {
        Count = 0;
        _start = 0;
        _bytes = 0;
    }

    private void Grow()
    {
        var larger = new (LogIndex, long)[(int)Math.Min((long)Factor * maxMessages, Math.Max(4L, 2L * _ring.Length))];
        for (var i = 0; i < Count; i++)
        {
            larger[i] = _ring[(_start + i) % _ring.Length];
        }

        _ring = larger;
        _start = 0;
    }
}
