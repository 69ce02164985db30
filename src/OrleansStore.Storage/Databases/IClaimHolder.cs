namespace OrleansStore.Storage.Databases;

/// <summary>The storage whose writers act under a silo's claim. The claim loop calls it, one call at a time.</summary>
internal interface IClaimHolder
{
    /// <summary>Whether a writer is waiting for the claims of other silos to end.</summary>
    bool IsWaiting { get; }

    /// <summary>Whether the database has confirmed a flush to this silo.</summary>
    bool HasConfirmed { get; }

    /// <summary>Checks whether the database still has the last flush that it confirmed to this silo.</summary>
    /// <param name="isForClaim">Whether the caller is the claim loop. Other callers are allowed too.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if it does. Otherwise, a description of the lost flush.</returns>
    ValueTask<string?> FindForgottenAsync(bool isForClaim, CancellationToken cancellationToken);

    /// <summary>Called when the database has lost a confirmed write. The writers must stop acting on its data.</summary>
    void OnForgotten(StoreException reason);

    /// <summary>Called after a renewal. Fences the writers that other silos have superseded.</summary>
    ValueTask OnRenewedAsync(ClaimTerm term, CancellationToken cancellationToken);

    /// <summary>Called after a lost claim was replaced by a new one. Moves only the writers that are still the newest to the new claim.</summary>
    ValueTask OnRetakenAsync(ClaimTerm term, CancellationToken cancellationToken);

    /// <summary>Checks whether the claims of other silos have ended.</summary>
    ValueTask PollAsync(ClaimTerm term, CancellationToken cancellationToken);
}
