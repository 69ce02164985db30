namespace OrleansStore.Client;

/// <summary>The settings of a <see cref="NearCache"/>. Immutable.</summary>
public sealed record NearCacheOptions
{
    /// <summary>
    /// The prefix of the keys to cache; all keys by default. The cache receives every change under the prefix, so choose keys that are read often and change
    /// rarely.
    /// </summary>
    public string Prefix { get; init; } = string.Empty;

    /// <summary>The size limit in bytes. Beyond it, the least recently read records are evicted. Above 0; 64 MiB by default.</summary>
    public long MaxBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>How long a record is kept at most. It bounds how old an answer can be while the watch is broken. Above 0; 1 minute by default.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
