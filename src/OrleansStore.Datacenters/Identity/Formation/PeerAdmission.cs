using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Decides whether a peer may connect, and whether its link may carry payloads. Each refusal is a message for the operator.</summary>
internal sealed class PeerAdmission(FormationState state, LocalHistory history, PeerReports peers, ProgramRelease program)
{
    private const string RejoinAdvice = "it can rejoin with an empty folder or database, but keep this one until it is ready again";

    /// <summary>Returns the reason why a peer must not connect; null if it may.</summary>
    public string? FindRefusal(PeerIdentity peer)
    {
        if (peer.FeatureLevel < ProgramRelease.Oldest.LinkLevel)
        {
            return $"{peer.Name} runs release 0.{Math.Max(1, peer.FeatureLevel - 1)}, but {state.Own.Name} needs peers of release " +
                $"{ProgramRelease.Oldest.Name} or later; {program.UpgradeProcedure}";
        }

        if (state.Incarnations.FindRetired(peer) is { } current)
        {
            return $"incarnation differs: {peer.Name} connected as incarnation {peer.Incarnation}, which was replaced by {current}; " +
                RejoinAdvice;
        }

        if (state.Topology.FindSilo(peer.Datacenter) is { State: SiloState.Lost })
        {
            return RemovalNotice.ForLost(peer.Name);
        }

        // A second process that was started by mistake with another folder must not retire a live member. A dead member's link soon times out.
        if (peers.Identities.TryGetValue(peer.Datacenter, out var connected) && connected.HoldsStore && connected.Incarnation != peer.Incarnation)
        {
            return $"incarnation differs: {peer.Name} connected as incarnation {peer.Incarnation}, but {connected.Incarnation} is already connected";
        }

        return IdentityComparison.FirstDifference(state.Own, peer) is { } difference ? difference + SuggestSettings(peer) : null;
    }

    /// <inheritdoc cref="IHelloExchange.FindObstacle"/>
    public string? FindObstacle(PeerIdentity peer, bool hasSpoken) =>
        history.IsSilent ? $"{state.Own.Name} is silent: {state.WaitsFor}"
        : hasSpoken ? null
        : FindFeatureLevelObstacle(peer) ?? FindHistoryObstacle(peer);

    /// <summary>
    /// Describes the settings with which an empty folder could join a peer's store. Returns an empty string if that is unnecessary or no settings would work.
    /// </summary>
    private string SuggestSettings(PeerIdentity peer)
    {
        var grows = peer.BucketCount == PeerIdentity.AutomaticBuckets;
        if (state.Own.Phase != FormationPhase.Empty || !peer.HoldsStore || !(grows || BucketCount.TryCreate(peer.BucketCount, out _)))
        {
            return string.Empty;
        }

        var datacenters = state.Topology.Datacenters;
        foreach (var primary in datacenters.Select(datacenter => datacenter.Id).Prepend(DatacenterId.None))
        {
            var draft = new TopologyDraft { Datacenters = datacenters, PrimaryDatacenter = primary, DefaultGrows = grows };
            var created = Topology.Create(grows ? draft : draft with { BucketCount = peer.BucketCount });
            if (created.Hash == peer.TopologyHash)
            {
                var name = state.Topology.Find(primary)?.Name;
                return $"; the store was created with --buckets {PeerIdentity.DescribeBuckets(peer.BucketCount)}" +
                    $"{(name is null ? ", and without --primary" : $" --primary {name}")}: start {state.Own.Name} with the same settings";
            }
        }

        return string.Empty;
    }

    /// <summary>Holds back payloads while one side may not support the other's data.</summary>
    private string? FindFeatureLevelObstacle(PeerIdentity peer)
    {
        var levels = state.Record.MinimumLevels;
        return !peers.Releases.TryGetValue(peer.Datacenter, out var reported) ? $"{peer.Name} has not reported its release yet"
            : reported.StoreFloor > program.Supported
                ? $"this release, {program.Name}, is too old: the data of the store needs feature level {reported.StoreFloor}; " +
                    $"start {state.Own.Name} with release {reported.Name} or a later one"
            : reported.StoreFloor > levels.Own ? $"the feature level of the store, {reported.StoreFloor}, is not recorded yet"
            : reported.Floor < levels.Store ? $"{peer.Name} has not recorded the feature level of the store, {levels.Store}, yet"
            : null;
    }

    /// <summary>Holds back payloads until each side has recorded the other's latest start, so that a later restore of either can be detected.</summary>
    private string? FindHistoryObstacle(PeerIdentity peer)
    {
        if (history.Current is not { } current)
        {
            return null;
        }

        return !peers.Histories.TryGetValue(peer.Datacenter, out var reported) ? $"{peer.Name} has not reported its restore markers yet"
            : reported.IsSilent ? $"{peer.Name} was or may have been restored from an older copy; it is waiting to find out, or to rejoin"
            : !reported.Remembered.IsOfSameStart(current.Last) ? $"{peer.Name} has not recorded this datacenter's start yet"
            : !current.MarkerOf(peer.Datacenter, peer.Incarnation).IsOfSameStart(reported.Own) ? $"the latest start of {peer.Name} is not recorded yet"
            : null;
    }
}
