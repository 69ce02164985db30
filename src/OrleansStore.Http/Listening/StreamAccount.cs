namespace OrleansStore.Http.Listening;

/// <summary>Charges the stream objects that Kestrel keeps for one HTTP/2 connection to the <see cref="Http2Budget"/>. Safe for concurrent use.</summary>
/// <remarks>
/// Such an object exists before a front can refuse its request. After the response it waits for the rest of the body, and then it waits to be reused.
/// <para>Beyond the budget, a connection is closed if it needs more than 4 streams, and more than it had in the last seconds.</para>
/// </remarks>
internal sealed class StreamAccount(Http2Budget budget) : IDisposable
{
    /// <summary>For this many seconds, Kestrel waits for the rest of a body, and keeps an unused object.</summary>
    public const int KeptSeconds = 5;

    /// <summary>The most unused objects that Kestrel keeps for a connection.</summary>
    public const int MaxPooled = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Progress> _streams = [];
    private int _charged;
    private int _recentPeak;
    private int _seconds;
    private bool _isClosed;

    [Flags]
    private enum Progress
    {
        None = 0,
        InputEnded = 1,
        Started = 2,
        Answered = 4,

        // The last sweep found no running request. Kestrel never starts one that is malformed or was reset early.
        Stale = 8,
    }

    /// <summary>Whether the connection has opened a stream for which there is no memory.</summary>
    public bool MustClose { get; private set; }

    public void OnOpened(int id)
    {
        lock (_lock)
        {
            _streams[id] = Progress.None;
            _recentPeak = Math.Max(_recentPeak, _streams.Count);
            if (_streams.Count > _charged && !_isClosed)
            {
                Charge(_streams.Count);
                MustClose |= budget.HasTooManyStreams(_charged);
            }
        }
    }

    public void OnInputEnded(int id) => Advance(id, Progress.InputEnded);

    public void OnStarted(int id) => Advance(id, Progress.Started);

    public void OnAnswered(int id) => Advance(id, Progress.Answered);

    /// <summary>Releases what Kestrel has dropped by now. Call it once a second.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            if (++_seconds % KeptSeconds != 0)
            {
                return;
            }

            foreach (var (id, progress) in _streams)
            {
                if (progress.HasFlag(Progress.Stale))
                {
                    _streams.Remove(id);
                }
                else if (!progress.HasFlag(Progress.Started) || progress.HasFlag(Progress.Answered))
                {
                    _streams[id] = progress | Progress.Stale;
                }
            }

            ShrinkTo(_recentPeak);
            _streams.TrimExcess(_recentPeak);
            _recentPeak = _streams.Count;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            Charge(0);
        }
    }

    private void Advance(int id, Progress step)
    {
        lock (_lock)
        {
            if (!_streams.TryGetValue(id, out var progress))
            {
                return;
            }

            if ((progress | step).HasFlag(Progress.InputEnded | Progress.Answered))
            {
                _streams.Remove(id);
                ShrinkTo(_streams.Count + MaxPooled);
            }
            else
            {
                _streams[id] = (progress | step) & ~Progress.Stale;
            }
        }
    }

    private void ShrinkTo(int count) => Charge(Math.Min(_charged, count));

    private void Charge(int count)
    {
        budget.AddStreams(count - _charged);
        _charged = count;
    }
}
