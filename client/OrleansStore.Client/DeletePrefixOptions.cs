using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>How the records of a prefix are removed. The deadline is that of each request: a large prefix takes several. Immutable.</summary>
public sealed record DeletePrefixOptions : CallOptions
{
    /// <summary>How many records there must be: where there are more or fewer, none is removed. Null for any number.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public long? ExpectedCount
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value ?? 0, nameof(ExpectedCount));
            field = value;
        }
    }

    /// <summary>Whether the records are only counted.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Told after each request how many records have been removed; null for nobody.</summary>
    public IProgress<long>? Progress { get; init; }

    /// <summary>The caller's own id, as <see cref="WriteOptions.IdempotencyKey"/>; null to be given one. A call that was broken off goes on under it, and counts what was removed before.</summary>
    /// <exception cref="ArgumentException">The value is out of range.</exception>
    public string? IdempotencyKey
    {
        get;
        init => field = new WriteOptions { IdempotencyKey = value }.IdempotencyKey;
    }

    /// <summary>The locks that protect the deletion.</summary>
    internal ImmutableArray<LockToken> Locks { get; init; } = [];
}
