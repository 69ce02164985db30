using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus.Leases;

/// <summary>The leader's side of the lease, which lets it serve reads without contacting a majority (Raft thesis, section 6.4.1).</summary>
/// <remarks>All times are readings of the leader's own monotonic clock. See <see cref="VoterPromise"/> for the safety argument.</remarks>
internal sealed class LeaderLease(TimeSpan trustedDuration)
{
    // Only messages sent after this time count toward the lease. Invariant: MonotonicTime.Never once TimeoutNow was sent in this term.
    private MonotonicTime _validAfter = MonotonicTime.Never;

    /// <summary>Resets the lease for a new term, in which no message was sent before <paramref name="now"/>.</summary>
    public void BeginTerm(MonotonicTime now) => _validAfter = new MonotonicTime(now.Ticks - 1);

    /// <summary>Ends the lease for the rest of the term, because a leadership transfer is about to override the voters' promises.</summary>
    public void Forfeit() => _validAfter = MonotonicTime.Never;

    /// <summary>Ends the lease until a majority confirms a message sent after <paramref name="now"/>.</summary>
    public void Release(MonotonicTime now)
    {
        if (now > _validAfter)
        {
            _validAfter = now;
        }
    }

    /// <summary>
    /// Returns the expiry time of the lease, given the confirmations received by <paramref name="now"/>. It may be in the past. Null if a majority has
    /// confirmed nothing.
    /// </summary>
    public MonotonicTime? EndAt(MonotonicTime now, ProgressTracker tracker, ReplicaId self)
    {
        // The lease starts when the message was sent, not when the response arrived, because the voters made their promises in between.
        return now > _validAfter && tracker.ConfirmedSend(self, now, _validAfter) is { } sent ? sent + trustedDuration : null;
    }
}
