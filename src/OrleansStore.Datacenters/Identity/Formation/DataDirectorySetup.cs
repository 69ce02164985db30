using Microsoft.Extensions.Logging;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Prepares a data directory that holds a store for use: initializes its storage, and records this start in its restore history.</summary>
internal sealed class DataDirectorySetup(IFormationStorage storage, FormationState state, LocalHistory history, IRandomSource random, ILogger logger)
{
    /// <summary>Sets up the data directory, if it holds a store. This also completes a setup that a crash interrupted.</summary>
    public async ValueTask RunAsync()
    {
        var identity = state.Record.ToIdentity();
        if (!identity.HoldsStore)
        {
            return;
        }

        if (!state.Record.IsSetUp)
        {
            if (storage.Identity is null)
            {
                await storage.InitializeAsync(new StoreIdentity(identity.StoreId, identity.Incarnation, identity.Name));
            }

            await state.SaveAsync(state.Record with { IsSetUp = true });
        }

        // This start must be durable before any peer learns of it.
        await RecordStartAsync();
    }

    /// <summary>Adds a new start to the history, unless the data directory has lost data or may have.</summary>
    private async ValueTask RecordStartAsync()
    {
        var stored = await storage.ReadHistoryAsync();
        if (stored?.Incarnation != state.Record.Incarnation)
        {
            // The data directory is new, or was written to by a release that keeps no history.
            stored = null;
        }

        if (stored is not null && await storage.IsAcceptedAsync())
        {
            logger.LogAcceptedByOperator(state.Own.Name);
            storage.ClearSuspicion();
            stored = stored.ToAccepted();
        }
        else if (stored is { IsOutdated: true })
        {
            history.Current = stored;
            state.WaitsFor = LocalHistory.OutdatedText;
            return;
        }
        else if (stored is not null && await storage.FindSuspicionAsync() is { } suspicion)
        {
            // The check is repeated here because the server may have failed over since the database was opened.
            if (!HistoryComparison.IsHarmless(state.Topology))
            {
                logger.LogSuspectDatabase(state.Own.Name, storage.RecordPath, suspicion);
                (history.Current, history.Suspicion) = (stored, suspicion);
                state.WaitsFor = $"all other datacenters must first report whether they have seen a later state of this database, because {suspicion}";
                return;
            }

            logger.LogAccepted(state.Own.Name, suspicion);
            storage.ClearSuspicion();
        }

        var next = stored is null ? RestoreHistory.Create(state.Record.Incarnation, random.NextUInt64()) : stored.Begin(random.NextUInt64());
        await storage.WriteHistoryAsync(next);
        history.Current = next;
    }
}
