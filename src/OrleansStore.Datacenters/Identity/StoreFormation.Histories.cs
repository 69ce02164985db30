using OrleansStore.Diagnostics;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Identity;

/// <content>Detects lost durable writes by comparing the local history with the restore markers that the peers remember.</content>
public sealed partial class StoreFormation
{
    // The latest history report of each connected peer. The keys are a subset of those in _peerIdentities.
    private readonly Dictionary<DatacenterId, PeerHistory> _peerHistories = [];

    // The marker of this datacenter that each connected peer remembers, once it has been found in the local history.
    private readonly Dictionary<DatacenterId, HistoryMark> _confirmed = [];

    // Connected peers that were silent at some time while this datacenter doubted its data. A peer that continues a moment earlier stays in
    // the set, so that datacenters in the same situation reach the same verdict.
    private readonly HashSet<DatacenterId> _silentPeers = [];

    // Peers whose replicas have lost entries that they had acknowledged.
    private readonly List<Founder> _forgetful = [];

    // Invariant: not null while the home holds a store.
    private volatile RestoreHistory? _history;
    private volatile string? _suspicion;
    private string? _forgotten;
    private bool _isMarkerDue;

    // Whether the outdated flag still has to be written, because the disk was full.
    private bool _isOutdatedUnwritten;

    // A datacenter that has lost data, or may have, sends no payloads, because its votes and acknowledgements could contradict earlier ones.
    private bool IsSilent => _suspicion is not null || _history?.IsOutdated == true;

    /// <inheritdoc/>
    public PeerHistory? HistoryFor(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (!_own.HoldsStore || _own.StoreId != peer.StoreId || !peer.HoldsStore || _history is not { } history)
        {
            return null;
        }

        var compared = _confirmed.Keys.Aggregate(0UL, (bits, datacenter) => bits | HistoryComparison.BitOf(datacenter));
        return new PeerHistory(
            history.Last, history.MarkerOf(peer.Datacenter, peer.Incarnation), _confirmed.GetValueOrDefault(peer.Datacenter), compared, IsSilent);
    }

    /// <inheritdoc/>
    public void OnHistory(PeerIdentity peer, PeerHistory history)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _peerHistories[peer.Datacenter] = history;
        if (history.IsSilent && _suspicion is not null)
        {
            _silentPeers.Add(peer.Datacenter);
        }

        Step();
    }

    /// <inheritdoc/>
    public string? FindObstacle(PeerIdentity peer, bool hasSpoken)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (_failure is { } failure)
        {
            return failure.Message;
        }

        if (IsSilent)
        {
            return $"{_own.Name} is silent: {_waitsFor}";
        }

        if (!hasSpoken && FindFeatureLevelObstacle(peer) is { } obstacle)
        {
            return obstacle;
        }

        if (hasSpoken || peer.FeatureLevel < PeerIdentity.HistoryLevel || _history is not { } history)
        {
            return null;
        }

        return !_peerHistories.TryGetValue(peer.Datacenter, out var reported) ? $"{peer.Name} has not reported its restore markers yet"
            : reported.IsSilent ? $"{peer.Name} was or may have been restored from an older copy; it is waiting to find out, or to rejoin"
            : !reported.Remembered.IsOfSameStart(history.Last) ? $"{peer.Name} has not recorded this datacenter's start yet"
            : !history.MarkerOf(peer.Datacenter, peer.Incarnation).IsOfSameStart(reported.Own) ? $"the latest start of {peer.Name} is not recorded yet"
            : null;
    }

    /// <summary>Schedules a new restore marker, because there were writes since the last one. Called on the links' scheduler.</summary>
    internal void RequestRestoreMarker()
    {
        _isMarkerDue = true;
        Step();
    }

    /// <summary>Reports that the folder or database has lost durable writes. Called on the links' scheduler.</summary>
    /// <param name="reason">A description of the loss.</param>
    internal void ReportForgotten(string reason)
    {
        _forgotten ??= reason;
        Step();
    }

    /// <summary>Reports that a replica in another datacenter has lost entries that it acknowledged to a leader here. Called on the links' scheduler.</summary>
    internal void ReportForgetful(DatacenterId peer, ulong incarnation)
    {
        _forgetful.Add(new Founder(peer, incarnation));
        Step();
    }

    /// <summary>Adds a new start to the history, unless the folder or database has lost data or may have.</summary>
    private async ValueTask BeginHistoryAsync()
    {
        var stored = await _home.ReadHistoryAsync();
        if (stored?.Incarnation != _record.Incarnation)
        {
            // The home is new, or was written to by a release that keeps no history.
            stored = null;
        }

        if (stored is not null && await _home.IsAcceptedAsync())
        {
            LogAcceptedByOperator(_logger, _own.Name);
            _home.ClearSuspicion();
            stored = stored.ToAccepted();
        }
        else if (stored is { IsOutdated: true })
        {
            _history = stored;
            _waitsFor = OutdatedText;
            return;
        }
        else if (stored is not null && await _home.FindSuspicionAsync() is { } suspicion)
        {
            // The check is repeated here because the server may have failed over since the home was opened.
            if (!HistoryComparison.IsHarmless(Topology))
            {
                LogSuspectDatabase(_logger, _own.Name, _home.RecordPath, suspicion);
                (_history, _suspicion, _waitsFor) = (stored, suspicion,
                    $"all other datacenters must first report whether they have seen a later state of this database, because {suspicion}");
                return;
            }

            LogAccepted(_logger, _own.Name, suspicion);
            _home.ClearSuspicion();
        }

        var next = stored is null ? RestoreHistory.Create(_record.Incarnation, _random.NextUInt64()) : stored.Begin(_random.NextUInt64());
        await _home.WriteHistoryAsync(next);
        _history = next;
    }

    private static string OutdatedText =>
        "its data was restored from an older copy or is damaged, so it has lost votes and writes that it acknowledged; " +
        "it will rejoin when every bucket has a majority of members that were not restored";

    /// <summary>Compares the markers that the peers remember with the local history, and records the peers' own markers.</summary>
    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    private async ValueTask<bool> CompareAsync()
    {
        var history = _history;
        Invariant.Check(history is not null, "a data directory that holds a store has a restore history");
        if (history.IsOutdated)
        {
            if (_isOutdatedUnwritten)
            {
                await _home.WriteHistoryAsync(history);
                _isOutdatedUnwritten = false;
            }

            return await JoinAnewIfPossibleAsync();
        }

        if (_forgotten is { } forgotten)
        {
            return await TurnOutdatedAsync(forgotten);
        }

        var isHarmless = HistoryComparison.IsHarmless(Topology);
        if (HistoryComparison.FindWitness(history, _peerHistories) is { } witness)
        {
            var (name, mark) = (_peerIdentities[witness].Name, _peerHistories[witness].Remembered);
            var reason = $"{name} remembers {mark} of it, which is no longer in {_home.RecordPath}";
            if (!isHarmless)
            {
                // Another silo that shares the database may have taken over the links and added its own start. This silo will then find out shortly.
                return (await _home.ReadHistoryAsync())?.Holds(mark) != true && await TurnOutdatedAsync(reason);
            }

            if (_confirmed.GetValueOrDefault(witness) != mark)
            {
                LogAccepted(_logger, _own.Name, reason);
            }
        }

        // Decide everything before the first await, because peers can connect and disconnect during it.
        var verdict = _suspicion is null ? SuspectDatabaseVerdict.Wait
            : SuspectDatabaseDecider.Decide(history.IsClosed, _own.Datacenter, Topology, _peerIdentities, _peerHistories, _silentPeers.Count);
        if (verdict == SuspectDatabaseVerdict.JoinAnew)
        {
            return await TurnOutdatedAsync($"its database has no record of a clean stop and may lack the last writes, because {_suspicion}");
        }

        var isNews = TakeConfirmed();
        var next = HistoryComparison.Learn(history, _peerIdentities, _peerHistories);
        if (next.Remembered.Length > history.Remembered.Length)
        {
            next = HistoryComparison.Learn(history.WithoutRemoved(Topology), _peerIdentities, _peerHistories);
        }

        var forgetful = _forgetful.ToArray();
        foreach (var (datacenter, incarnation) in forgetful.Where(IsPresent))
        {
            next = next.Remember(new RememberedMarker(datacenter, incarnation, HistoryMark.Unreachable));
        }

        _forgetful.Clear();
        var isCleared = verdict is SuspectDatabaseVerdict.Continue or SuspectDatabaseVerdict.ContinueWithWarning;
        if (isCleared)
        {
            _home.ClearSuspicion();
            next = next.Begin(_random.NextUInt64());
        }
        else if (_isMarkerDue && _suspicion is null)
        {
            next = next.Advance();
        }

        _isMarkerDue = false;
        if (!ReferenceEquals(next, history))
        {
            try
            {
                await SaveHistoryAsync(next);
            }
            catch (Exception reason) when (reason is DiskFullException or StoreException { Code: ErrorCode.DiskFull })
            {
                // Nothing was recorded, so keep the changes for the next attempt.
                _forgetful.AddRange(forgetful);
                _isMarkerDue = true;
                throw;
            }

            isNews = true;
        }

        if (isCleared)
        {
            _suspicion = null;
            if (verdict == SuspectDatabaseVerdict.Continue)
            {
                LogCleared(_logger, _own.Name);
            }
            else
            {
                LogContinuesUnproven(_logger, _own.Name);
            }

            Publish();
        }
        else if (isNews)
        {
            OwnChanged?.Invoke(this, EventArgs.Empty);
        }

        return isNews;
    }

    private bool IsPresent(Founder incarnation) =>
        _incarnations.Members.Any(member => member.Datacenter == incarnation.Datacenter && member.Current == incarnation.Incarnation);

    /// <returns>Whether there is something new to report to a peer.</returns>
    private bool TakeConfirmed()
    {
        var isNews = false;
        foreach (var (datacenter, reported) in _peerHistories)
        {
            isNews |= !_confirmed.TryGetValue(datacenter, out var confirmed) || confirmed != reported.Remembered;
            _confirmed[datacenter] = reported.Remembered;
        }

        return isNews;
    }

    private async ValueTask SaveHistoryAsync(RestoreHistory history)
    {
        try
        {
            await _home.WriteHistoryAsync(history);
            _history = history;
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DataOutdated && !history.IsOutdated)
        {
            await TurnOutdatedAsync(reason.Message);
        }
    }

    /// <summary>Durably records that the folder or database has lost data, and stops everything that may have acted on it.</summary>
    private async ValueTask<bool> TurnOutdatedAsync(string reason)
    {
        if (HistoryComparison.IsHarmless(Topology))
        {
            // The remaining datacenters have no majority to readmit this one, and that is unnecessary: a restart simply opens the existing data.
            LogAccepted(_logger, _own.Name, reason);
            throw new StoreException(ErrorCode.DataOutdated, $"{_own.Name} was restored from an older copy and must restart: {reason}.");
        }

        LogOutdated(_logger, _own.Name, reason);

        // Go silent first, because the write can take a long time. No link is up from here on.
        var outdated = _history!.ToOutdated();
        (_history, _suspicion, _waitsFor) = (outdated, null, OutdatedText);
        OwnChanged?.Invoke(this, EventArgs.Empty);
        try
        {
            await _home.WriteHistoryAsync(outdated);
        }
        catch (Exception full) when (full is DiskFullException or StoreException { Code: ErrorCode.DiskFull })
        {
            // The peer that reported this reports it to the next start, too.
            _isOutdatedUnwritten = true;
        }

        return _formed.Task.IsCompleted
            ? throw new StoreException(ErrorCode.DataOutdated, $"{_own.Name} has lost data and must rejoin the store: {reason}.")
            : true;
    }

    private async ValueTask<bool> JoinAnewIfPossibleAsync()
    {
        if (!HistoryComparison.CanJoinAnew(_own.Datacenter, Topology, _peerIdentities, _peerHistories))
        {
            if (TakeConfirmed())
            {
                OwnChanged?.Invoke(this, EventArgs.Empty);
            }

            return false;
        }

        string end;
        try
        {
            // The store keeps its topology, whether or not the settings repeat it.
            end = await _home.StartAnewAsync(new FormationRecord
            {
                Datacenter = _record.Datacenter,
                Incarnation = DrawIncarnation(_random),
                Phase = FormationPhase.Empty,
                Topology = _record.Topology,
                Known = _record.Known,
            });
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DataFolderInUse)
        {
            // The other silos will see that the database is outdated, and stop.
            (_waitsFor, _triesAgain) = ($"its outdated data must be removed first: {reason.Message}", true);
            return false;
        }

        LogJoinsAnew(_logger, _own.Name, _own.Incarnation, end);
        throw new StoreException(
            ErrorCode.DataOutdated, $"{_own.Name} must restart: its outdated data has been cleared, and it will join the store as a new incarnation.");
    }
}
