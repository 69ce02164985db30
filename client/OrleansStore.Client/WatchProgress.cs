using OrleansStore.Client.Retries;

namespace OrleansStore.Client;

/// <summary>The transport-independent rules for resuming a watch through another datacenter.</summary>
/// <param name="request">The watch request.</param>
internal sealed class WatchProgress(WatchRequest request)
{
    private int _failures;
    private bool _isOutageReported;

    /// <summary>The token from which the next datacenter resumes; null to start from the beginning.</summary>
    public string? Token { get; private set; } = request.From;

    /// <summary>Whether an event was delivered to the caller. Until then, the watch may fail instead of retrying.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The reason that the last datacenter gave for ending the watch; null if it gave none.</summary>
    public string? EndReason { get; private set; }

    /// <summary>Processes an event.</summary>
    /// <param name="received">The event; null if the datacenter ended the watch without one.</param>
    /// <param name="deliver">The event for the caller; null if there is none.</param>
    /// <returns>False if another datacenter has to continue.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Compacted"/>: the watch cannot continue from its position.</exception>
    public bool Take(WatchEvent? received, out WatchEvent? deliver)
    {
        deliver = null;
        if (received is null or { Kind: WatchEventKind.Unavailable })
        {
            (Token, EndReason) = (received?.Token ?? Token, received?.Detail);
            return false;
        }

        if (received.Kind == WatchEventKind.Compacted)
        {
            throw new StoreException(ErrorCode.Compacted, received.Detail ?? "Changes were missed: the history does not reach back to them.");
        }

        // A resumed watch is not a new one. A watch whose initial list broke off starts again, and the caller must know that.
        var isResumed = received.Kind == WatchEventKind.Open && HasBegun && Token is not null;
        deliver = isResumed ? _isOutageReported ? received with { Kind = WatchEventKind.Progress } : null
            : IsHeartbeat(received) ? null
            : received;
        (HasBegun, _failures, _isOutageReported, Token) = (true, 0, false, received.Token ?? Token);
        return true;
    }

    /// <summary>Whether an event only shows that the datacenter is alive.</summary>
    public bool IsHeartbeat(WatchEvent received) => received.Kind == WatchEventKind.Progress && (received.Token ?? Token) == Token;

    /// <summary>Makes the event that reports an outage, once for each outage, if the caller has asked for it.</summary>
    public WatchEvent? ReportOutage(string? reason)
    {
        if (!request.ReportOutages || _isOutageReported)
        {
            return null;
        }

        _isOutageReported = true;
        return new WatchEvent(WatchEventKind.Unavailable) { Token = Token, Detail = $"No datacenter serves the watch now. {reason}".TrimEnd() };
    }

    /// <summary>Returns the delay before the next datacenter is tried. It doubles with each attempt that delivered no event.</summary>
    /// <remarks>Timers have millisecond resolution, so the added millisecond ensures that there is a delay.</remarks>
    public TimeSpan NextPause(RetryLoop retries) => retries.Backoff(_failures++) + TimeSpan.FromMilliseconds(1);
}
