namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>The latest reports of each connected peer. Used on the links' scheduler.</summary>
/// <remarks>A peer sends its identity first, so the keys of the other collections are a subset of those of <see cref="Identities"/>.</remarks>
internal sealed class PeerReports(LocalHistory history)
{
    private readonly Dictionary<DatacenterId, PeerIdentity> _identities = [];
    private readonly Dictionary<DatacenterId, PeerHistory> _histories = [];
    private readonly Dictionary<DatacenterId, PeerRelease> _releases = [];
    private readonly Dictionary<DatacenterId, HistoryMark> _confirmed = [];

    // Peers that were silent at some time while this datacenter doubted its data. A peer that continues a moment earlier stays in the set, so that datacenters
    // in the same situation reach the same verdict.
    private readonly HashSet<DatacenterId> _silent = [];

    public IReadOnlyDictionary<DatacenterId, PeerIdentity> Identities => _identities;

    public IReadOnlyDictionary<DatacenterId, PeerHistory> Histories => _histories;

    public IReadOnlyDictionary<DatacenterId, PeerRelease> Releases => _releases;

    /// <summary>The marker of this datacenter that each peer remembers, once it has been compared with the local history.</summary>
    public IReadOnlyDictionary<DatacenterId, HistoryMark> ConfirmedMarkers => _confirmed;

    /// <summary>The peers that were silent at some time while this datacenter doubted its data.</summary>
    public IEnumerable<SiloId> Silent => _silent;

    public void Set(PeerIdentity identity) => _identities[identity.Datacenter] = identity;

    public void Set(DatacenterId peer, PeerRelease release) => _releases[peer] = release;

    public void Set(DatacenterId peer, PeerHistory reported)
    {
        _histories[peer] = reported;
        if (reported.IsSilent && history.Suspicion is not null)
        {
            _silent.Add(peer);
        }
    }

    public void Remove(DatacenterId peer)
    {
        _identities.Remove(peer);
        _histories.Remove(peer);
        _releases.Remove(peer);
        _confirmed.Remove(peer);
        _silent.Remove(peer);
    }

    /// <summary>Records that the markers in all history reports have been compared.</summary>
    /// <returns>Whether there is something new to report to a peer.</returns>
    public bool ConfirmMarkers()
    {
        var hasChanged = false;
        foreach (var (datacenter, reported) in _histories)
        {
            hasChanged |= !_confirmed.TryGetValue(datacenter, out var confirmed) || confirmed != reported.Remembered;
            _confirmed[datacenter] = reported.Remembered;
        }

        return hasChanged;
    }

    /// <summary>Returns the release of a peer; null if it is not connected or has not reported it yet.</summary>
    public PeerRelease? FindRelease(DatacenterId peer) => _releases.GetValueOrDefault(peer);
}
