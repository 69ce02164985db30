using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Identity;

/// <content>Manages the floors: the minimum feature levels of this datacenter's data and of the store.</content>
public sealed partial class StoreFormation
{
    // The latest program and data versions of each connected peer. The keys are a subset of those in _peerIdentities.
    private readonly Dictionary<DatacenterId, PeerRelease> _releases = [];
    private readonly ProgramRelease _program;
    private readonly TimeProvider _time;
    private ushort _supported;
    private ushort _due;
    private bool _isUpgradeRequested;

    /// <inheritdoc/>
    public ushort FeatureFloor => _record.MinimumLevels.Store;

    /// <inheritdoc/>
    public PeerRelease? Release =>
        _program.LinkLevel < PeerIdentity.ReleaseLevel
            ? null : new PeerRelease(_supported, _record.MinimumLevels.Own, _record.MinimumLevels.Store, _due, _program.Name);

    /// <inheritdoc/>
    public void OnRelease(PeerIdentity peer, PeerRelease release)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _releases[peer.Datacenter] = release;
        Step();
    }

    /// <summary>As <see cref="Uplinks.IDatacenterUplink.PendingUpgrade"/>.</summary>
    internal string? PendingUpgrade => _own.HoldsStore ? VersionReport.DescribePending(_record, _program, _time.GetUtcNow()) : null;

    /// <summary>Describes the releases that run the store and the feature levels of its data. Called on the links' scheduler.</summary>
    internal StoreVersion DescribeVersion() => VersionReport.Create(_record, _program, _supported, FindRelease, _time.GetUtcNow());

    /// <summary>Sets the feature level that all programs of this datacenter support. Called on the links' scheduler.</summary>
    /// <param name="level">The highest common level, or 0 if a silo has not reported.</param>
    internal void ReportSupport(ushort level)
    {
        if (_supported != level)
        {
            _supported = level;
            OwnChanged?.Invoke(this, EventArgs.Empty);
            Step();
        }
    }

    /// <summary>Checks whether the floor is due to be raised. Called periodically on the links' scheduler.</summary>
    internal void CheckUpgrade() => Step();

    /// <summary>Raises the floor now if all datacenters are connected and support the level. Otherwise does nothing. Called on the links' scheduler.</summary>
    internal void FinalizeUpgrade()
    {
        _isUpgradeRequested = true;
        Step();
    }

    private PeerIdentity Identify(FormationRecord record) => record.ToIdentity() with { FeatureLevel = _program.LinkLevel };

    // No older release has ever used these data, so there is no rollback period to wait for.
    private ScheduledUpgrade UpgradeOfNewData() => ScheduledUpgrade.WithoutWait(_program.Supported, _time.GetUtcNow());

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    private async ValueTask<bool> RaiseAsync()
    {
        var isAskedFor = _isUpgradeRequested;
        _isUpgradeRequested = false;
        if (IsSilent || _program.LinkLevel < PeerIdentity.ReleaseLevel)
        {
            return false;
        }

        var before = _record;
        ImmutableArray<PeerRelease?> peers = [.. _peers.Keys.Select(FindRelease)];
        var now = _time.GetUtcNow();
        var (levels, upgrade) = UpgradeDecider.Decide(before.MinimumLevels, before.Upgrade, _program, _supported, peers, now, isAskedFor);
        var isNews = levels != before.MinimumLevels || upgrade.DueLevel(now) != _due;
        _due = upgrade.DueLevel(now);
        if (levels == before.MinimumLevels && upgrade == before.Upgrade)
        {
            if (isNews)
            {
                OwnChanged?.Invoke(this, EventArgs.Empty);
            }

            return isNews;
        }

        await SaveAsync(before with { MinimumLevels = levels, Upgrade = upgrade });
        if (levels.Own != before.MinimumLevels.Own)
        {
            LogUpgraded(_logger, _isNew ? LogLevel.Debug : LogLevel.Information, _own.Name, levels.Own, levels.NeededRelease);
        }
        else if (upgrade.Level != 0)
        {
            LogUpgradeScheduled(_logger, _own.Name, upgrade.Level, upgrade.DueAt(now));
        }

        if (isNews)
        {
            OwnChanged?.Invoke(this, EventArgs.Empty);
        }

        return true;
    }

    private PeerRelease? FindRelease(DatacenterId peer) =>
        !_peerIdentities.TryGetValue(peer, out var identity) ? null
        : identity.FeatureLevel < PeerIdentity.ReleaseLevel ? PeerRelease.Of(identity.FeatureLevel, MinimumFeatureLevels.Initial)
        : _releases.GetValueOrDefault(peer);

    /// <summary>Returns the reason why a peer of an early release must be refused, or null.</summary>
    private string? JudgeRelease(PeerIdentity peer)
    {
        // A new datacenter has no floor yet that would keep an old program away from the store's data, whereas a member has reported its floor.
        var levels = _record.MinimumLevels;
        var needed = peer.Phase == FormationPhase.Member ? levels.Store : levels.Own;
        return peer.FeatureLevel < PeerIdentity.ReleaseLevel && needed > FeatureLevels.Initial
            ? $"the release of {peer.Name} is too old: the data of the store needs feature level {needed}; " +
                $"start {peer.Name} with release {levels.NeededRelease} or a later one"
            : null;
    }

    /// <summary>Returns the reason why no payloads may be exchanged with a peer yet, if one side may not support the other's data.</summary>
    private string? FindFeatureLevelObstacle(PeerIdentity peer)
    {
        if (_program.LinkLevel < PeerIdentity.ReleaseLevel || peer.FeatureLevel < PeerIdentity.ReleaseLevel)
        {
            return null;
        }

        var levels = _record.MinimumLevels;
        return !_releases.TryGetValue(peer.Datacenter, out var reported) ? $"{peer.Name} has not reported its release yet"
            : reported.StoreFloor > _program.Supported
                ? $"this release, {_program.Name}, is too old: the data of the store needs feature level {reported.StoreFloor}; " +
                    $"start {_own.Name} with release {reported.Name} or a later one"
            : reported.StoreFloor > levels.Own ? $"the feature level of the store, {reported.StoreFloor}, is not recorded yet"
            : reported.Floor < levels.Store ? $"{peer.Name} has not recorded the feature level of the store, {levels.Store}, yet"
            : null;
    }
}
