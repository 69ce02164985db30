namespace OrleansStore;

/// <summary>Lets the consumer of one watch request <see cref="WatchEventKind.Progress"/> events. Safe for concurrent use.</summary>
/// <remarks>Such events are also sent if nothing has changed, and always after the changes that they cover.</remarks>
internal sealed class WatchProgress
{
    private Action? _wake;

    // 0 if there is no request, otherwise the awaited revision plus 1.
    private ulong _request;

    /// <param name="interval">The interval of unrequested events while no change is delivered; null for none.</param>
    /// <exception cref="ArgumentOutOfRangeException">The interval is not above 0 and at most one day.</exception>
    public WatchProgress(TimeSpan? interval = null) => Interval = interval <= TimeSpan.Zero || interval > TimeSpan.FromDays(1)
        ? throw new ArgumentOutOfRangeException(nameof(interval), interval, "The interval must be above 0 and at most one day.")
        : interval;

    public TimeSpan? Interval { get; }

    /// <summary>Requests one event. Requests that are not answered yet share an event.</summary>
    /// <param name="atLeast">The event waits until the watch has reached this revision.</param>
    public void Request(Revision atLeast = default)
    {
        var (wanted, seen) = (atLeast.Next.Value, 0UL);
        while (seen < wanted && Interlocked.CompareExchange(ref _request, wanted, seen) is var found && found != seen)
        {
            seen = found;
        }

        Volatile.Read(ref _wake)?.Invoke();
    }

    /// <summary>Sets the action that each request calls; null for none.</summary>
    public void OnRequest(Action? wake) => Interlocked.Exchange(ref _wake, wake);

    /// <summary>Clears the pending request and returns its revision; null if there is none.</summary>
    public Revision? TakeRequest() => Interlocked.Exchange(ref _request, 0) is > 0 and var request ? new Revision(request - 1) : null;
}
