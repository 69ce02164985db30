using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>One event of a watch of files. Immutable.</summary>
/// <param name="Kind">The kind of event, as for <see cref="IStore.WatchAsync"/>.</param>
public sealed record FileWatchEvent(WatchEventKind Kind)
{
    /// <summary>The token that resumes the watch after this event; null if the watch cannot resume here.</summary>
    public string? Token { get; init; }

    /// <summary>The changes of one revision; empty except with <see cref="WatchEventKind.Change"/>.</summary>
    public ImmutableArray<FileChange> Changes { get; init; } = [];

    /// <summary>The reason for <see cref="WatchEventKind.Unavailable"/>; otherwise null.</summary>
    public string? Detail { get; init; }
}
