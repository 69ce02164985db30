namespace OrleansStore.Client;

/// <summary>Options for watching files. Immutable.</summary>
public sealed record FileWatchOptions
{
    /// <summary>The token to resume after; null to start from now.</summary>
    public string? From { get; init; }

    /// <summary>Whether the existing files are delivered first. It is ignored if <see cref="From"/> is set.</summary>
    public bool Initial { get; init; }

    /// <inheritdoc cref="WatchRequest.ReportOutages"/>
    public bool ReportOutages { get; init; }
}
