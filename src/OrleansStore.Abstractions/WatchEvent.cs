namespace OrleansStore;

/// <summary>One event of a watch. Immutable.</summary>
/// <param name="Kind">The kind of event.</param>
public sealed record WatchEvent(WatchEventKind Kind)
{
    /// <summary>The token that resumes the watch after this event, through any datacenter; null if the watch cannot resume at this event.</summary>
    public string? Token { get; init; }

    /// <summary>
    /// The bucket that the event is about; meaningful with <see cref="WatchEventKind.Change"/>, <see cref="WatchEventKind.Compacted"/> and
    /// <see cref="WatchEventKind.Unavailable"/>.
    /// </summary>
    public BucketId Bucket { get; init; }

    /// <summary>The changes; null except with <see cref="WatchEventKind.Change"/>.</summary>
    public RevisionChanges? Changes { get; init; }

    /// <summary>With <see cref="WatchEventKind.Compacted"/> the oldest revision of the bucket whose changes are still known.</summary>
    public Revision Oldest { get; init; }

    /// <summary>A description of why the watch ends; null if it continues.</summary>
    public string? Detail { get; init; }

    /// <summary>
    /// In a watch from a revision: the current revision of the bucket in the opening event and in an end that directly follows it, and the revision up to
    /// which everything was delivered in changes and progress events.
    /// </summary>
    internal Revision Revision { get; init; }

    /// <summary>Whether a progress event answers <see cref="WatchProgress.Request"/>.</summary>
    internal bool IsRequested { get; init; }
}
