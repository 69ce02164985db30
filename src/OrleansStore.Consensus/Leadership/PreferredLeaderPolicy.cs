using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Decides when a leader transfers leadership to the preferred replica.</summary>
internal sealed class PreferredLeaderPolicy(
    RaftOptions options, LeaderPreferences preferences, PendingConfigChange pendingConfig, SuccessorFinder successors, LeadershipTransfer transfer)
{
    private const int MaxBackoff = 64;

    // The number of election timeouts between attempts. It doubles after each attempt, so that a replica that cannot take over causes little disruption.
    private int _backoff = 1;
    private int _ticksUntilNextAttempt;

    private bool PrefersOther =>
        preferences.Preferred != options.Id && preferences.Preferred != ReplicaId.None && !preferences.LowPriority.Contains(preferences.Preferred);

    /// <summary>Whether later heartbeats may start a transfer without any other input, because the preferred replica is receiving the log.</summary>
    public bool IsTransferAhead(ProgressTracker tracker) => PrefersOther && tracker.Find(preferences.Preferred) is { State: ProgressState.Replicate };

    /// <summary>Delays the first attempt of a new leader by an election timeout.</summary>
    /// <remarks>
    /// A replica that has just transferred leadership, because it is stopping or must not lead, still responds for a short time. An attempt to transfer
    /// leadership back would forfeit the lease for this term.
    /// </remarks>
    public void BeginTerm() => _ticksUntilNextAttempt = Math.Max(_ticksUntilNextAttempt, options.ElectionTimeoutTicks);

    /// <summary>Starts a transfer if the preferred replica is ready to take over. Called on every heartbeat.</summary>
    /// <param name="elapsedTicks">The ticks since the previous heartbeat.</param>
    public void TransferIfDue(int elapsedTicks)
    {
        _ticksUntilNextAttempt -= elapsedTicks;
        var preferred = preferences.Preferred;
        if (!PrefersOther)
        {
            _backoff = 1;
            return;
        }

        // A replica does not campaign while its log has a configuration change that it has not applied.
        if (_ticksUntilNextAttempt <= 0 && !transfer.IsInProgress && !pendingConfig.IsChangingMembers && successors.CanTakeOverSoon(preferred))
        {
            _ticksUntilNextAttempt = _backoff * options.ElectionTimeoutTicks;
            _backoff = Math.Min(_backoff * 2, MaxBackoff);
            transfer.Request(preferred);
        }
    }
}
