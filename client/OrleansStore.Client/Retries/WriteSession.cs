namespace OrleansStore.Client.Retries;

/// <summary>A session of this client with the whole store. Each bucket registers it with the first write that carries it. Not thread-safe.</summary>
internal sealed class WriteSession(SessionId id, TimeSpan created, int window)
{
    public SessionId Id => id;

    /// <summary>The creation time, by the monotonic clock.</summary>
    public TimeSpan Created => created;

    public SequenceWindow Window { get; } = new(window);

    /// <summary>Whether a write ended with an unknown outcome. Its number is never acknowledged, so that its bucket keeps the outcome.</summary>
    public bool HasUnknown { get; set; }
}
