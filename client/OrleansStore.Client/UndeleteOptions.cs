namespace OrleansStore.Client;

/// <summary>How deleted records are restored. The deadline is that of each request. Immutable.</summary>
public sealed record UndeleteOptions : CallOptions
{
    /// <summary>Whether the records are only counted.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Receives the number of restored records as it grows, on the caller's scheduler; null for no reports.</summary>
    public IProgress<long>? Progress { get; init; }

    /// <summary>Receives each deleted record that is not restored, with the reason, on the caller's scheduler; null for no reports.</summary>
    public Action<StoreKey, UndeleteObstacle>? OnNotRestored { get; init; }

    /// <summary>Whether missing history is returned in <see cref="UndeleteOutcome.Gap"/> instead of causing an exception.</summary>
    /// <remarks>In both cases, the records that the history still has are restored.</remarks>
    public bool AllowsGaps { get; init; }
}
