using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>Options for every call that changes a file. Immutable.</summary>
public record FileChangeOptions : CallOptions
{
    /// <summary>The precondition on the file that the call changes. For a move or a copy, that is the target. The check is atomic with the change.</summary>
    /// <exception cref="ArgumentException">The condition compares a value.</exception>
    public WriteCondition Condition { get; init => field = value.ForFile(); }

    /// <summary>The caller's id for the change, with the rules of <see cref="WriteOptions.IdempotencyKey"/>; null to generate an id.</summary>
    /// <remarks>After <see cref="ErrorCode.OutcomeUnknown"/>, repeat the call with the same key. It takes effect once, and returns the first result.</remarks>
    /// <exception cref="ArgumentException">The value is out of range.</exception>
    public string? IdempotencyKey { get; init => field = new WriteOptions { IdempotencyKey = value }.IdempotencyKey; }

    /// <summary>The locks that protect the change.</summary>
    internal ImmutableArray<LockToken> Locks { get; init; } = [];
}
