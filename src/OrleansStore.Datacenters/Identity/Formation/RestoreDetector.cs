using Microsoft.Extensions.Logging;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Detects lost durable writes by comparing the local history with the restore markers that the peers remember, and remembers theirs.</summary>
internal sealed class RestoreDetector(
    IFormationStorage storage,
    FormationState state,
    LocalHistory history,
    PeerReports peers,
    OutdatedDataHandler outdated,
    IRandomSource random,
    ILogger logger)
{
    // Peers whose replicas have lost entries that they had acknowledged.
    private readonly List<Founder> _peersWithLoss = [];
    private string? _localLoss;
    private bool _isMarkerDue;

    public void RequestMarker() => _isMarkerDue = true;

    public void ReportLocalLoss(string reason) => _localLoss ??= reason;

    public void ReportPeerLoss(DatacenterId peer, ulong incarnation) => _peersWithLoss.Add(new Founder(peer, incarnation));

    /// <inheritdoc cref="IHelloExchange.HistoryFor"/>
    public PeerHistory? ReportFor(PeerIdentity peer)
    {
        if (!state.Own.HoldsStore || state.Own.StoreId != peer.StoreId || !peer.HoldsStore || history.Current is not { } current)
        {
            return null;
        }

        var compared = peers.ConfirmedMarkers.Keys.Aggregate(0UL, (bits, datacenter) => bits | HistoryComparison.BitOf(datacenter));
        var confirmed = peers.ConfirmedMarkers.GetValueOrDefault(peer.Datacenter);
        return new PeerHistory(current.Last, current.MarkerOf(peer.Datacenter, peer.Incarnation), confirmed, compared, history.IsSilent);
    }

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    public async ValueTask<bool> StepAsync()
    {
        var current = history.Current;
        Invariant.Check(current is not null, "a data directory that holds a store has a restore history");
        if (current.IsOutdated)
        {
            await outdated.RejoinIfPossibleAsync(current);
            return false;
        }

        if (_localLoss is { } loss)
        {
            await outdated.MarkOutdatedAsync(loss);
            return true;
        }

        if (HistoryComparison.FindWitness(current, peers.Histories) is { } witness)
        {
            var marker = peers.Histories[witness].Remembered;
            var reason = $"{peers.Identities[witness].Name} remembers {marker} of it, which is no longer in {storage.RecordPath}";
            if (!HistoryComparison.IsHarmless(state.Topology))
            {
                return await HandleMissingMarkerAsync(marker, reason);
            }

            if (peers.ConfirmedMarkers.GetValueOrDefault(witness) != marker)
            {
                logger.LogAccepted(state.Own.Name, reason);
            }
        }

        // There must be no await between the checks above and the decisions below, because peers can connect and disconnect during it.
        var silentDatacenters = peers.Silent.DistinctBy(state.Topology.HomeOf).Count();
        var verdict = history.Suspicion is null ? SuspectDatabaseVerdict.Wait
            : SuspectDatabaseDecider.Decide(current.IsClosed, state.Own.Datacenter, state.Topology, peers.Identities, peers.Histories, silentDatacenters);
        if (verdict == SuspectDatabaseVerdict.JoinAnew)
        {
            await outdated.MarkOutdatedAsync($"its database has no record of a clean stop and may lack the last writes, because {history.Suspicion}");
            return true;
        }

        return await UpdateHistoryAsync(current, verdict);
    }

    private async ValueTask<bool> HandleMissingMarkerAsync(HistoryMark marker, string reason)
    {
        if ((await storage.ReadHistoryAsync())?.Holds(marker) == true)
        {
            // Another silo that shares the database has taken over the links and added its own start. This silo will find that out shortly.
            return false;
        }

        await outdated.MarkOutdatedAsync(reason);
        return true;
    }

    /// <summary>Records the peers' markers and any new marker of this datacenter, and ends a suspicion that the verdict has cleared.</summary>
    private async ValueTask<bool> UpdateHistoryAsync(RestoreHistory current, SuspectDatabaseVerdict verdict)
    {
        var hasChanged = peers.ConfirmMarkers();
        var peersWithLoss = _peersWithLoss.ToArray();
        _peersWithLoss.Clear();
        var next = RememberPeers(current, peersWithLoss);
        var isCleared = verdict == SuspectDatabaseVerdict.Continue;
        if (isCleared)
        {
            storage.ClearSuspicion();
            next = next.Begin(random.NextUInt64());
        }
        else if (_isMarkerDue && history.Suspicion is null)
        {
            next = next.Advance();
        }

        _isMarkerDue = false;
        if (!ReferenceEquals(next, current))
        {
            await SaveAsync(next, peersWithLoss);
            hasChanged = true;
        }

        if (isCleared)
        {
            EndSuspicion();
        }
        else if (hasChanged)
        {
            state.NotifyPeers();
        }

        return hasChanged;
    }

    private RestoreHistory RememberPeers(RestoreHistory current, Founder[] peersWithLoss)
    {
        var next = HistoryComparison.Learn(current, peers.Identities, peers.Histories);
        if (next.Remembered.Length > current.Remembered.Length)
        {
            // Forget removed datacenters whenever the list grows, so that it stays bounded.
            next = HistoryComparison.Learn(current.WithoutRemoved(state.Topology), peers.Identities, peers.Histories);
        }

        foreach (var (datacenter, incarnation) in peersWithLoss.Where(IsCurrentMember))
        {
            next = next.Remember(new RememberedMarker(datacenter, incarnation, HistoryMark.Unreachable));
        }

        return next;
    }

    private bool IsCurrentMember(Founder peer) =>
        state.Incarnations.Members.Any(member => member.Datacenter == peer.Datacenter && member.Current == peer.Incarnation);

    private async ValueTask SaveAsync(RestoreHistory next, Founder[] peersWithLoss)
    {
        try
        {
            await storage.WriteHistoryAsync(next);
            history.Current = next;
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DataOutdated && !next.IsOutdated)
        {
            await outdated.MarkOutdatedAsync(reason.Message);
        }
        catch (Exception exception) when (StorageErrors.IsDiskFull(exception))
        {
            // Nothing was recorded, so keep the changes for the next attempt.
            _peersWithLoss.AddRange(peersWithLoss);
            _isMarkerDue = true;
            throw;
        }
    }

    private void EndSuspicion()
    {
        history.Suspicion = null;
        logger.LogCleared(state.Own.Name);
        state.PublishIdentity();
    }
}
