using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>Options for a deletion by prefix. The timeout applies to each request, and a large prefix takes several requests. Immutable.</summary>
public sealed record DeletePrefixOptions : CallOptions
{
    /// <summary>The required number of records. If the actual number differs, nothing is removed. Null accepts any number.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public long? ExpectedCount { get; init => field = value is { } count ? Arguments.InRange(count, 0, long.MaxValue, nameof(ExpectedCount)) : null; }

    /// <summary>Whether the records are only counted.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Receives the number of removed records after each request; null for no reports.</summary>
    public IProgress<long>? Progress { get; init; }

    /// <summary>
    /// The caller's idempotency key, as <see cref="WriteOptions.IdempotencyKey"/>; null to generate an id. Repeating an interrupted call with the same key
    /// continues it, and the count includes the records removed earlier.
    /// </summary>
    /// <exception cref="ArgumentException">The value is out of range.</exception>
    public string? IdempotencyKey
    {
        get;
        init => field = new WriteOptions { IdempotencyKey = value }.IdempotencyKey;
    }

    /// <summary>The locks that protect the deletion.</summary>
    internal ImmutableArray<LockToken> Locks { get; init; } = [];
}
