using OrleansStore.Service.Work;

namespace OrleansStore.Http.Listening;

/// <summary>Charges the unread input of one HTTP/2 connection to the <see cref="Http2Budget"/>. Safe for concurrent use.</summary>
/// <remarks>Kestrel does not report how much it has buffered, so <see cref="ConnectionBuffers"/> charges each buffer to the current account.</remarks>
internal sealed class ReadAheadAccount(Http2Budget budget, TimeProvider time) : IDisposable
{
    private static readonly AsyncLocal<ReadAheadAccount?> Ambient = new();

    // Memory that other connections release is found by polling, so that a release does not wake all paused connections.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Signal _released = new(time);
    private long _bytes;
    private bool _isClosed;

    /// <summary>The account of the connection whose frames the caller is handling. It is null within a request.</summary>
    public static ReadAheadAccount? Current { get => Ambient.Value; set => Ambient.Value = value; }

    public bool MustPause => budget.MustPause(Volatile.Read(ref _bytes));

    public bool MustClose => budget.MustClose(Volatile.Read(ref _bytes));

    public void Add(long bytes)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _bytes += bytes;
                budget.AddBytes(bytes);
            }
        }

        if (bytes < 0)
        {
            _released.Set();
        }
    }

    /// <summary>Waits briefly for the end of <see cref="MustPause"/>.</summary>
    public ValueTask<bool> TryWaitForRoomAsync(CancellationToken cancellationToken) =>
        _released.TryWaitUntilAsync(() => !MustPause, PollInterval, cancellationToken);

    /// <summary>Releases everything, because an aborted connection may leave buffers to the garbage collector.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            budget.AddBytes(-_bytes);
            (_bytes, _isClosed) = (0, true);
        }
    }
}
