namespace OrleansStore.Client.Transactions;

/// <summary>The state of a layer, such as a collection, in one round. It takes part in handling a commit that has failed.</summary>
internal interface IRoundPart
{
    /// <summary>Prepares the next round after a guard has failed.</summary>
    /// <param name="failed">The guard; null if the store has not named it.</param>
    /// <param name="cancellationToken">The cancellation token of the whole transaction.</param>
    ValueTask OnRejectedAsync(Guard? failed, CancellationToken cancellationToken);

    /// <summary>Whether a refusal shows that something which the round has read has changed.</summary>
    bool IsConflict(StoreException error);

    /// <summary>Returns the exception that the caller gets for a refusal; null if it does not concern this part.</summary>
    Exception? Explain(StoreException error);
}
