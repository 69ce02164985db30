using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The result of applying a command.</summary>
/// <param name="Write">The answer to a transaction; null for other commands.</param>
/// <param name="Outcome">The answer to an outcome query; null for other commands.</param>
/// <param name="IsRepeat">
/// Whether <paramref name="Write"/> is the remembered result of an earlier attempt, in which case the transaction was not run again.
/// </param>
/// <param name="Events">The changes of the command in order, expirations first. The memory belongs to the state, and is valid until its next command.</param>
public readonly record struct ApplyResult(WriteResult? Write, OutcomeResult? Outcome, bool IsRepeat, ReadOnlyMemory<ChangeEvent> Events)
{
    /// <summary>The bucket's vote on an attempt at a cross-bucket transaction; null for other commands.</summary>
    public Vote? Vote { get; init; }

    /// <summary>
    /// Whether the command had no effect because a prepared transaction has locked a key it needs. It must be retried, as <see cref="Write"/> and
    /// <see cref="Outcome"/> also indicate.
    /// </summary>
    public bool IsBlocked { get; init; }
}
