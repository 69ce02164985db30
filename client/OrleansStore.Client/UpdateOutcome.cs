namespace OrleansStore.Client;

/// <summary>The outcome of an update: exactly one of <see cref="Applied"/>, <see cref="Unchanged"/> and <see cref="Unknown"/>.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public abstract record UpdateOutcome<T>
{
    /// <summary>The maximum number of rounds that an update runs if other callers keep changing the record.</summary>
    public const int MaxRounds = 100;

    /// <summary>
    /// The limit on rounds whose write got no response and was then settled as never applied. These indicate a failing store, not contention.
    /// </summary>
    public const int MaxLostWrites = 3;

    // Only the nested types derive from this one, so that a switch over them is complete.
    private UpdateOutcome()
    {
    }

    /// <summary>Returns the record after the update, or null if there is none. Throws if the outcome is unknown.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.OutcomeUnknown"/>.</exception>
    public StoreItem<T>? ThrowIfUnknown() => this switch
    {
        Applied applied => applied.Item,
        Unchanged unchanged => unchanged.Item,
        _ => throw new StoreException(ErrorCode.OutcomeUnknown, $"The update {((Unknown)this).RequestId} may or may not take effect. Call GetOutcomeAsync."),
    };

    /// <summary>The change took effect, once.</summary>
    /// <param name="Item">
    /// The record as it was written, or null if it was deleted. If the update started a new time to live, read the record to learn when it expires.
    /// </param>
    /// <param name="Revision">The revision of the change.</param>
    public sealed record Applied(StoreItem<T>? Item, Revision Revision) : UpdateOutcome<T>;

    /// <summary>There was nothing to change.</summary>
    /// <param name="Item">The record as it was read; null if there is none.</param>
    public sealed record Unchanged(StoreItem<T>? Item) : UpdateOutcome<T>;

    /// <summary>The change may or may not take effect, and could not be settled in time.</summary>
    /// <param name="RequestId">The id of the last write, for <see cref="IStore.GetOutcomeAsync"/>. No earlier write of this update took effect.</param>
    public sealed record Unknown(RequestId RequestId) : UpdateOutcome<T>;
}
