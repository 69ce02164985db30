using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The operations that cluster bootstrap (formation) needs from a datacenter's home, which is its locked data folder or claimed database.</summary>
internal interface IFormationStorage
{
    /// <summary>The location of the record, for messages.</summary>
    string RecordPath { get; }

    /// <summary>The instruction for an operator on how to make a datacenter that lost its data rejoin.</summary>
    string HowToStartAnew { get; }

    /// <summary>The identity of the stored data, or null while there is none.</summary>
    StoreIdentity? Identity { get; }

    /// <summary>Reads the record, or returns null if there is none.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer, or the home cannot be reached.</exception>
    ValueTask<FormationRecord?> ReadAsync();

    /// <summary>Replaces the record, atomically; durable on completion.</summary>
    /// <exception cref="IOException">The write failed. The home may hold either record until it is reopened and read.</exception>
    /// <exception cref="StoreException">The write failed, with the same uncertainty.</exception>
    ValueTask WriteAsync(FormationRecord record);

    /// <summary>Initializes an empty home for a store. The change is durable on completion.</summary>
    ValueTask InitializeAsync(StoreIdentity identity);

    /// <summary>Checks whether the home may have lost durable writes. Only the other datacenters can then determine whether it did.</summary>
    /// <returns>The reason for the suspicion, or null if there is none.</returns>
    /// <exception cref="StoreException">The home cannot be reached.</exception>
    ValueTask<string?> FindSuspicionAsync();

    /// <summary>Records that no writes were lost. This becomes durable with the next history write.</summary>
    void ClearSuspicion();

    /// <summary>Whether an operator has accepted the data as they are since the last history was written.</summary>
    /// <exception cref="StoreException">The home cannot be reached.</exception>
    ValueTask<bool> IsAcceptedAsync() => new(false);

    /// <summary>Reads the history, or returns null if there is none.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer, or the home cannot be reached.</exception>
    ValueTask<RestoreHistory?> ReadHistoryAsync();

    /// <summary>Replaces the history, atomically; durable on completion. Only after <see cref="InitializeAsync"/>.</summary>
    /// <exception cref="IOException">The write failed. The home may hold either history until it is reopened and read.</exception>
    /// <exception cref="StoreException">The write failed, with the same uncertainty.</exception>
    ValueTask WriteHistoryAsync(RestoreHistory history);

    /// <summary>
    /// Empties the home, so that a later start rejoins the store. The change is durable on completion. If a crash interrupts it, the next open repairs the
    /// home.
    /// </summary>
    /// <param name="next">The record of the empty home.</param>
    /// <param name="mayBeNeeded">Whether another copy was lost too. A folder then keeps the old data even if its disk is short of space.</param>
    /// <returns>A message that says what happened to the old data.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataFolderInUse"/> if the storage is still open. Nothing was changed.</exception>
    ValueTask<string> StartAnewAsync(FormationRecord next, bool mayBeNeeded = false);
}
