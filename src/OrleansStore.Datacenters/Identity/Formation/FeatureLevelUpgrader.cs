using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Raises the minimum feature levels of this datacenter's data and of the store, as the <see cref="UpgradeDecider"/> decides.</summary>
internal sealed class FeatureLevelUpgrader(
    FormationState state, LocalHistory history, PeerReports peers, ProgramRelease program, TimeProvider time, ILogger logger)
{
    // The level whose rollback period has ended, as last reported to the peers.
    private ushort _dueLevel;
    private bool _isUpgradeRequested;

    /// <summary>The feature level that all programs of this datacenter support; 0 if a silo has not reported.</summary>
    public ushort SupportedLevel { get; set; } = program.Supported;

    /// <summary>Whether this silo has a master key, which it reports with its release.</summary>
    public bool IsEncrypted { get; init; }

    /// <inheritdoc cref="IHelloExchange.Release"/>
    public PeerRelease Release =>
        new(SupportedLevel, state.Record.MinimumLevels.Own, state.Record.MinimumLevels.Store, _dueLevel, program.Name) { IsEncrypted = IsEncrypted };

    public string? DescribePending() => state.Own.HoldsStore ? VersionReport.DescribePending(state.Record, program, time.GetUtcNow()) : null;

    public StoreVersion DescribeVersion() => VersionReport.Create(state.Record, program, SupportedLevel, peers.FindRelease, time.GetUtcNow());

    /// <summary>Raises older data to the oldest supported level. Peers of the oldest release adopt it, as if an operator had finalized.</summary>
    public async ValueTask RaiseOlderDataAsync()
    {
        var before = state.Record;
        if (before.Phase != FormationPhase.Empty && before.MinimumLevels.RaiseToOldest() is var levels && levels != before.MinimumLevels)
        {
            await state.SaveAsync(before with { MinimumLevels = levels, Upgrade = ScheduledUpgrade.None });
            logger.LogUpgraded(LogLevel.Information, state.Own.Name, levels.Own, levels.NeededRelease);
        }
    }

    /// <summary>Makes the next step skip the rollback period.</summary>
    public void RequestUpgrade() => _isUpgradeRequested = true;

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    public async ValueTask<bool> StepAsync()
    {
        var isRequested = _isUpgradeRequested;
        _isUpgradeRequested = false;
        if (history.IsSilent)
        {
            return false;
        }

        var before = state.Record;
        ImmutableArray<PeerRelease?> releases = [.. state.PeerNames.Keys.Select(peers.FindRelease)];
        var now = time.GetUtcNow();
        var (levels, upgrade) = UpgradeDecider.Decide(before.MinimumLevels, before.Upgrade, program, SupportedLevel, releases, now, isRequested);
        var mustSave = levels != before.MinimumLevels || upgrade != before.Upgrade;
        var mustReport = levels != before.MinimumLevels || upgrade.DueLevel(now) != _dueLevel;
        _dueLevel = upgrade.DueLevel(now);
        if (mustSave)
        {
            await state.SaveAsync(before with { MinimumLevels = levels, Upgrade = upgrade });
            if (levels.Own != before.MinimumLevels.Own)
            {
                logger.LogUpgraded(state.IsNew ? LogLevel.Debug : LogLevel.Information, state.Own.Name, levels.Own, levels.NeededRelease);
            }
            else if (upgrade.Level != 0)
            {
                logger.LogUpgradeScheduled(state.Own.Name, upgrade.Level, upgrade.DueAt(now));
            }
        }

        if (mustReport)
        {
            state.NotifyPeers();
        }

        return mustSave || mustReport;
    }
}
