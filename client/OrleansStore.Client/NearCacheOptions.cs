namespace OrleansStore.Client;

/// <summary>What a <see cref="NearCache"/> keeps. Immutable.</summary>
public sealed record NearCacheOptions
{
    /// <summary>What the keys that are kept begin with; all keys by default. The cache is told of every change among them, so choose those that are read often and change seldom.</summary>
    public string Prefix { get; init; } = string.Empty;

    /// <summary>How many bytes it keeps; past that the records go that were not read for the longest time. Above 0; 64 MiB by default.</summary>
    public long MaxBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>How long a record is kept at most. It bounds how old an answer can be while the watch is broken. Above 0; 1 minute by default.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
