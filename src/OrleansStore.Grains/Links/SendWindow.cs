namespace OrleansStore.Grains.Links;

/// <summary>Limits the acknowledgements that a stream may have outstanding, and adapts that limit to the line. Safe for concurrent use.</summary>
/// <remarks>
/// A long and fast line needs megabytes in flight. On a slow line, as many would wait in a queue until their calls time out. Like TCP Vegas, the window
/// therefore grows while it is in use and acknowledgements return promptly, and shrinks when they are late. A round trip can double or halve it.
/// </remarks>
/// <param name="size">The initial size, from <see cref="MinSize"/> to <see cref="MaxSize"/>.</param>
internal sealed class SendWindow(int size)
{
    /// <summary>The smallest size: 512 KiB in full batches.</summary>
    public const int MinSize = 8;

    /// <summary>The largest size: 16 MiB in full batches.</summary>
    public const int MaxSize = 256;

    // An acknowledgement is late if it takes this much longer than the quickest one.
    private static readonly TimeSpan MaxQueueDelay = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private double _size = size;
    private int _outstanding;
    private TimeSpan _quickest = TimeSpan.MaxValue;
    private TaskCompletionSource? _opened;

    /// <summary>Completes when another batch may be sent. A stream has one sender, which then calls <see cref="Take"/>.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _outstanding < _size ? Task.CompletedTask
                : (_opened ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Counts a batch that awaits an acknowledgement.</summary>
    public void Take()
    {
        lock (_gate)
        {
            _outstanding++;
        }
    }

    /// <summary>Counts an acknowledgement that has arrived after the given time.</summary>
    public void Release(TimeSpan latency)
    {
        lock (_gate)
        {
            _quickest = latency < _quickest ? latency : _quickest;
            var change = latency - _quickest > MaxQueueDelay ? -0.5 : 2 * _outstanding >= _size ? 1 : 0;
            _size = Math.Clamp(_size + change, MinSize, MaxSize);
            if (--_outstanding < _size)
            {
                _opened?.SetResult();
                _opened = null;
            }
        }
    }
}
