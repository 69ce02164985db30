namespace OrleansStore.Consensus.Leases;

/// <summary>
/// The voter's side of a leader's lease (Raft thesis, section 6.4.1). Until the promise expires, the voter grants no vote or pre-vote, not even to itself.
/// </summary>
/// <remarks>
/// A lease read is safe for the following reason. Suppose that the leader of term t trusts its lease at time r. A majority has then responded to messages that
/// the leader sent at or after time s, with r - s &lt; duration · (1 - drift). Each of these voters made its promise when it received the message, which is
/// after s. The promise lasts a full duration on the voter's clock, which is at least duration · (1 - drift) on the leader's clock. So at time r, none of these
/// voters has since voted for another candidate. No other leader can have been elected, and this leader knows every committed entry.
/// </remarks>
internal sealed class VoterPromise(TimeSpan duration, MonotonicTime until)
{
    // The part of the promise that backs read leases, which the leader cannot release.
    private MonotonicTime _forReaders = MonotonicTime.Zero;
    private MonotonicTime? _renewedAt;

    /// <summary>The time at which the promise expires.</summary>
    public MonotonicTime Until { get; private set; } = until;

    public bool IsActiveAt(MonotonicTime now) => now < Until;

    /// <summary>Renews the promise because a message from the leader arrived at <paramref name="now"/>. Never shortens the promise.</summary>
    public void Extend(MonotonicTime now)
    {
        var extended = now + duration;
        Until = extended > Until ? extended : Until;
        _renewedAt = now;
    }

    /// <summary>Whether the leader has renewed the promise within the last two thirds of its duration, which covers the heartbeats of an idle group.</summary>
    public bool IsRenewedByLeaderAt(MonotonicTime now) => now - _renewedAt < duration * 2 / 3;

    /// <summary>Renews the promise because this replica grants a read lease.</summary>
    public void ExtendForReader(MonotonicTime now)
    {
        _forReaders = now + duration;
        Until = _forReaders > Until ? _forReaders : Until;
    }

    /// <summary>Ends the promise. Called when the leader reports that it holds no lease.</summary>
    public void Release() => Until = _forReaders;
}
