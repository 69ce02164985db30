using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Identity;

/// <summary>What formation needs of the place where a datacenter keeps its data: a locked folder, or a claimed database.</summary>
internal interface IFormationHome
{
    /// <summary>Where the record is, for people.</summary>
    string RecordPath { get; }

    /// <summary>What somebody has to do to make a datacenter whose data is lost join anew, for people.</summary>
    string HowToStartAnew { get; }

    /// <summary>Whose data the home holds; null while it holds none.</summary>
    StoreIdentity? Identity { get; }

    /// <summary>Reads the record; null where there is none.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer, or the home cannot be reached.</exception>
    ValueTask<FormationRecord?> ReadAsync();

    /// <summary>Replaces the record, atomically; durable on completion.</summary>
    /// <exception cref="IOException">Which of the two records is there is not known before the home is opened anew.</exception>
    /// <exception cref="StoreException">The same.</exception>
    ValueTask WriteAsync(FormationRecord record);

    /// <summary>Sets up an empty home for a store. On completion that is durable.</summary>
    ValueTask InitializeAsync(StoreIdentity identity);

    /// <summary>Looks whether the home may lack what was durable in it. Then only the other datacenters can tell.</summary>
    /// <returns>Why it may, in words; null where nothing speaks for it.</returns>
    /// <exception cref="StoreException">The home cannot be reached.</exception>
    ValueTask<string?> FindDoubtAsync();

    /// <summary>Notes that nothing is lacking; durable with the next history.</summary>
    void ClearDoubt();

    /// <summary>Whether an operator has accepted the data as they are since the last history was written.</summary>
    /// <exception cref="StoreException">The home cannot be reached.</exception>
    ValueTask<bool> IsAcceptedAsync() => new(false);

    /// <summary>Reads the history; null where there is none.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer, or the home cannot be reached.</exception>
    ValueTask<HomeHistory?> ReadHistoryAsync();

    /// <summary>Replaces the history, atomically; durable on completion. Only after <see cref="InitializeAsync"/>.</summary>
    /// <exception cref="IOException">Which of the two is there is not known before the home is opened anew.</exception>
    /// <exception cref="StoreException">The same.</exception>
    ValueTask WriteHistoryAsync(HomeHistory history);

    /// <summary>Makes the home an empty one, which a later start joins anew. On completion that is durable; a crash before is made good by the next opening.</summary>
    /// <param name="next">The record of the empty home.</param>
    /// <returns>What became of the old data, for people.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataFolderInUse"/>: somebody still has its storage open. Nothing has changed.</exception>
    ValueTask<string> StartAnewAsync(FormationRecord next);
}
