using Microsoft.Extensions.Logging;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Handles a data directory that has lost durable writes: silences it, and empties it once the other datacenters can readmit it.</summary>
internal sealed class OutdatedDataHandler(
    IFormationStorage storage, FormationState state, LocalHistory history, PeerReports peers, TopologyRegister register, IRandomSource random, ILogger logger)
{
    // Whether the outdated flag still has to be written, because the disk was full.
    private bool _isFlagUnwritten;

    /// <summary>Whether the data could not be removed because other silos still use it. The caller resets this when it retries.</summary>
    public bool NeedsRetry { get; set; }

    /// <summary>Durably records that the data directory has lost data, and stops everything that may have acted on it.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataOutdated"/> if the datacenter must restart.</exception>
    public async ValueTask MarkOutdatedAsync(string reason)
    {
        var name = state.Own.Name;
        if (HistoryComparison.IsHarmless(state.Topology))
        {
            // The remaining datacenters have no majority to readmit this one, and that is unnecessary: a restart simply opens the existing data.
            logger.LogAccepted(name, reason);
            throw new StoreException(ErrorCode.DataOutdated, $"{name} was restored from an older copy and must restart: {reason}.");
        }

        logger.LogOutdated(name, reason);

        // Go silent first, because the write can take a long time. No link is up from here on.
        var outdated = history.Current!.ToOutdated();
        (history.Current, history.Suspicion, state.WaitsFor) = (outdated, null, LocalHistory.OutdatedText);
        state.NotifyPeers();
        try
        {
            await storage.WriteHistoryAsync(outdated);
        }
        catch (Exception exception) when (StorageErrors.IsDiskFull(exception))
        {
            // A restart without the flag is safe, because the peer that revealed the loss reports it again.
            _isFlagUnwritten = true;
        }

        if (state.Formed.IsCompleted)
        {
            throw new StoreException(ErrorCode.DataOutdated, $"{name} has lost data and must rejoin the store: {reason}.");
        }
    }

    /// <summary>Empties an outdated data directory, if the other datacenters can readmit it.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataOutdated"/> once it is empty. The datacenter must then restart.</exception>
    public async ValueTask RejoinIfPossibleAsync(RestoreHistory outdated)
    {
        if (_isFlagUnwritten)
        {
            await storage.WriteHistoryAsync(outdated);
            _isFlagUnwritten = false;
        }

        if (!HistoryComparison.CanJoinAnew(state.Own.Datacenter, state.Topology, peers.Identities, peers.Histories, ListUnharmed()))
        {
            if (peers.ConfirmMarkers())
            {
                state.NotifyPeers();
            }

            return;
        }

        string outcome;
        try
        {
            // The store keeps its topology, whether or not the settings repeat it.
            var next = new FormationRecord
            {
                Datacenter = state.Record.Datacenter,
                Incarnation = RandomIds.DrawIncarnation(random),
                Phase = FormationPhase.Empty,
                Topology = state.Topology,
                Known = state.Record.Known,
            };
            outcome = await storage.StartAnewAsync(next, mayBeNeeded: FindLatestTopology().HasLostSilo());
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DataFolderInUse)
        {
            // The other silos will see that the database is outdated, and stop.
            (state.WaitsFor, NeedsRetry) = ($"its outdated data must be removed first: {reason.Message}", true);
            return;
        }

        logger.LogJoinsAnew(state.Own.Name, state.Own.Incarnation, outcome);
        throw new StoreException(
            ErrorCode.DataOutdated, $"{state.Own.Name} must restart: its outdated data has been cleared, and it will join the store as a new incarnation.");
    }

    // A silent folder adopts no topology, so its own may have silos that were lost or removed since.
    private Topology FindLatestTopology() => register.ReceivedStates.MaxBy(static each => each.Epoch) is { } received && received.Epoch > state.Topology.Epoch
        ? Topology.Decode(received.Value.Content.Span)
        : state.Topology;

    /// <summary>Lists the silos that a rejoin does not wait for, because they may never become members while this one is silent.</summary>
    private HashSet<SiloId> ListUnharmed()
    {
        var gone = state.Topology.Silos.Select(static silo => silo.Id).Except(FindLatestTopology().LivingSilos().Select(static silo => silo.Id));

        // A silo that joins for the first time has lost nothing, and its buckets may wait for this one.
        var added = state.Incarnations.Members.Where(static member => member.Previous.IsEmpty).Select(static member => member.Datacenter)
            .Where(silo => peers.Histories.TryGetValue(silo, out var report) && !report.IsSilent);
        return [.. gone, .. added];
    }
}
