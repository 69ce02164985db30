namespace OrleansStore.Service.Routing.Sessions;

/// <summary>One session of this router with one bucket. Not thread-safe.</summary>
/// <param name="id">The session, as callers see it.</param>
/// <param name="scopedId">The session, as the bucket sees it.</param>
/// <param name="now">When it was made.</param>
/// <param name="window">How far sequence numbers may run ahead of what is answered.</param>
internal sealed class RouterSession(SessionId id, SessionId scopedId, MonotonicTime now, int window)
{
    public SessionId Id => id;

    public SessionId ScopedId => scopedId;

    /// <summary>Its sequence numbers. Invariant "exactly once": an answered write is never sent again.</summary>
    public SequenceWindow Window { get; } = new(window);

    /// <summary>Whether a write ended with an unknown outcome. Its number is never marked as answered, so that the bucket remembers the outcome.</summary>
    public bool HasUnknown { get; private set; }

    public MonotonicTime Created { get; } = now;

    /// <summary>A lower bound for the last use of the session in the bucket's log; its creation time if it was never used.</summary>
    public MonotonicTime LastUse { get; private set; } = now;

    public void MarkUnknown() => HasUnknown = true;

    /// <summary>Notes that a request that came at <paramref name="time"/> went through the log.</summary>
    public void ConfirmUse(MonotonicTime time) => LastUse = time > LastUse ? time : LastUse;
}
