using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas.Members;

/// <summary>
/// The leader's management of log-only members. It appoints the witness, announces which entries the witness may drop, and sends snapshots to members that need
/// their records back.
/// </summary>
/// <remarks>
/// Invariant "a majority has the records": at most one voter may lack them, and it is never the only voter. Changes to <see cref="StatelessMembers"/> and to
/// the membership are therefore made one at a time.
/// <para>The leader takes a replica off the list of log-only members only after it has sent it a snapshot that is at least as recent as the listing.</para>
/// </remarks>
internal sealed class LogOnlyMembers(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, SnapshotKeeper snapshots, ReplicaEffects effects,
    long releaseIntervalBytes)
{
    // The number of entries that a learner may lag when it is promoted to voter. This is less than a busy group has in flight.
    private const ulong MaxCaughtUpLag = 64;

    private static readonly TimeSpan RefillRetryDelay = TimeSpan.FromMilliseconds(500);

    // Invariant: one element for each member that the applied state lists as unfilled.
    private readonly List<Refill> _refills = [];

    // The members that wait for a repair. No change is made while one of them is to stay, because it might drop the last intact copy. One that is
    // leaving is replaced instead, because its disk may have no room for the repair.
    private ReplicaId[] _damaged = [];

    // The last change of the log-only members that this replica proposed.
    private EntryId _lastChange;

    // The applied index at the last change of the members or of those without records. A learner that has stored it has followed the log beyond its copy.
    private LogIndex _changedAt;

    // Once all other voters hold this entry, the witness is allowed to drop its log. Null if no release is pending.
    private LogIndex? _releaseAt;
    private long _bytesSinceRelease;
    private Term _releaseTerm;
    private bool _isWitnessAway;

    /// <inheritdoc cref="BucketReplica.CanChangeMembers"/>
    public bool CanChangeMembers =>
        core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake } && !applied.State.IsHollow && applied.Term == core.Term && !core.HasNewerConfig
        && !core.Config.IsJoint && !_damaged.AsSpan().ContainsAnyExcept(conditions.Leaving)
        && (_lastChange.Term != core.Term || _lastChange.Index <= applied.Index);

    /// <summary>Whether a leader's ticks have a member to fill, or entries to release on the witness.</summary>
    public bool HasWork => _refills.Count > 0 || (Listed.Witness != ReplicaId.None && (_releaseAt is not null || IsReleaseDue));

    /// <summary>The log-only members as of the applied index.</summary>
    private StatelessMembers Listed => applied.State.Stateless;

    private bool IsReleaseDue => _releaseTerm != core.Term || _bytesSinceRelease >= releaseIntervalBytes;

    /// <inheritdoc cref="BucketReplica.IsCaughtUp"/>
    public bool IsCaughtUp(ReplicaId member) =>
        core.MatchIndexOf(member) is { } match && match != LogIndex.None && match.Value + MaxCaughtUpLag >= core.CommitIndex.Value
        && match >= _changedAt && match >= core.CatchUpIndex && match >= Listed.Held && !Listed.Unfilled.Contains(member);

    /// <summary>Returns a snapshot that is recent enough for every member, also for those that wait for their records, or else requests one.</summary>
    public RaftSnapshot? FindSendableSnapshot() => snapshots.FindSendable(_refills.Count == 0 ? LogIndex.None : _refills.Max(static refill => refill.From));

    /// <summary>Takes one step towards the wanted witness. A new one is appointed only if the group has its intended members.</summary>
    public void FollowWitness(ReplicaId wanted, bool hasItsMembers)
    {
        var present = Listed;
        if (present.Witness == wanted)
        {
            return;
        }

        if (present.Witness != ReplicaId.None)
        {
            TryPropose(WithUnfilled(present.Witness) with { Witness = ReplicaId.None });
        }
        else if (hasItsMembers && _refills.Count == 0)
        {
            TryPropose(present with { Witness = wanted });
        }
    }

    /// <summary>Lists a future member as unfilled, because it may have been a member before and dropped its records when it left.</summary>
    /// <returns>Whether it can be added now.</returns>
    public bool TryExpect(ReplicaId newcomer)
    {
        if (Listed.Contains(newcomer))
        {
            return true;
        }

        TryPropose(WithUnfilled(newcomer));
        return false;
    }

    /// <summary>Notes that a member has stored a full snapshot up to an index.</summary>
    public void OnFilled(ReplicaId member, LogIndex index)
    {
        if (_refills.Find(each => each.Member == member) is { } refill)
        {
            refill.IsDone |= index >= refill.From;
        }
    }

    /// <summary>Schedules a release if a snapshot is sent to the witness, which can drop the records of that snapshot only after one.</summary>
    /// <remarks>The end of the transfer would be too late, because the group can hibernate before the leader learns of it.</remarks>
    public void OnTransferBegan(ReplicaId member) => _releaseAt = member == Listed.Witness ? applied.Index : _releaseAt;

    public void OnTransferEnded(ReplicaId member) => _refills.Find(refill => refill.Member == member)?.SentIn = Term.None;

    public void CountApplied(long bytes) => _bytesSinceRelease += bytes;

    /// <summary>Sets the other members that are log-only because their tables are damaged.</summary>
    public void SetDamaged(ReplicaId[] damaged)
    {
        _damaged = damaged;
        OnMembersChanged();
    }

    public void OnSnapshotInstalled()
    {
        _refills.Clear();
        OnMembersChanged();
    }

    /// <summary>Call this whenever the members, or those without records, have changed.</summary>
    public void OnMembersChanged()
    {
        _changedAt = applied.Index;
        var (listed, config) = (Listed, core.Config);
        core.Stateless =
            [.. config.Members.Where(member => listed.Contains(member) || _damaged.Contains(member) || (member == core.Id && applied.State.IsHollow))];
        _refills.RemoveAll(refill => !config.IsMember(refill.Member) || !listed.Unfilled.Contains(refill.Member));
        foreach (var member in listed.Unfilled)
        {
            if (config.IsMember(member) && !_refills.Exists(refill => refill.Member == member))
            {
                _refills.Add(new Refill(member, applied.Index));
            }
        }

        if (listed.Witness == ReplicaId.None)
        {
            _releaseTerm = Term.None;
        }

        if (applied.IsWitness && applied.State.IsHollow)
        {
            // The log in storage shrinks only with a snapshot.
            snapshots.Request();
        }
    }

    public void Tick()
    {
        // A witness that has crashed before its log-only snapshot starts with records and a short log, so it needs a later release.
        var isAway = Listed.Witness != ReplicaId.None && conditions.Unreachable.Contains(Listed.Witness);
        (_releaseTerm, _isWitnessAway) = (_isWitnessAway && !isAway ? Term.None : _releaseTerm, isAway);
        if (core.Stateless.Count == 0 || !CanChangeMembers)
        {
            return;
        }

        _refills.ForEach(Fill);
        if (Listed.Witness != ReplicaId.None && _damaged.Length == 0)
        {
            ReleaseWitnessLog();
        }
    }

    // Earlier incarnations of the datacenter never return. Removing them keeps the list short.
    private StatelessMembers WithUnfilled(ReplicaId replica) => Listed with
    {
        Unfilled = Listed.Unfilled.RemoveAll(each => each.Datacenter == replica.Datacenter && !core.Config.IsMember(each)).Add(replica),
    };

    private bool TryPropose(StatelessMembers next)
    {
        if (!CanChangeMembers || applied.State.FeatureLevel < FeatureLevels.Coordination)
        {
            return false;
        }

        var result = core.Propose(clock.Now, [CommandCodec.Encode(next.ToCommand(clock.ReadBucketTime()))]);
        _lastChange = result.Status == ProposeStatus.Appended ? result.FirstEntry : _lastChange;
        return result.Status == ProposeStatus.Appended;
    }

    private void Fill(Refill refill)
    {
        if (refill.IsDone || (refill.Member == core.Id && snapshots.Latest?.Metadata.Index >= refill.From))
        {
            TryPropose(Listed with { Unfilled = Listed.Unfilled.Remove(refill.Member) });
            return;
        }

        if (refill.Member == core.Id)
        {
            snapshots.RequestCovering(refill.From);
            return;
        }

        // A member that lags further may receive a snapshot from the core, which serves the same purpose.
        var isDue = refill.SentIn != core.Term && clock.Now >= refill.RetryAt && core.MatchIndexOf(refill.Member) >= refill.From
            && !conditions.Unreachable.Contains(refill.Member);
        if (isDue && FindSendableSnapshot() is { } snapshot)
        {
            (refill.SentIn, refill.RetryAt) = (core.Term, clock.Now + RefillRetryDelay);
            effects.Messages.Add(new RaftMessage
            {
                Type = RaftMessageType.InstallSnapshot,
                From = core.Id,
                To = refill.Member,
                Term = core.Term,
                Snapshot = snapshot,
                SentAt = clock.Now,
            });
        }
    }

    private void ReleaseWitnessLog()
    {
        if (IsReleaseDue)
        {
            // A release that is pending from an earlier term or witness may end before the log of this witness begins.
            var pending = _releaseTerm == core.Term ? _releaseAt : null;
            (_releaseAt, _releaseTerm, _bytesSinceRelease) = (pending ?? applied.Index, core.Term, 0);
        }

        var held = applied.Index;
        foreach (var voter in core.Config.Voters)
        {
            held = voter != Listed.Witness && core.MatchIndexOf(voter) is { } match && match < held ? match : held;
        }

        if (held >= _releaseAt && held > Listed.Held && TryPropose(Listed with { Held = held }))
        {
            _releaseAt = null;
        }
    }

    private sealed class Refill(ReplicaId member, LogIndex from)
    {
        public ReplicaId Member => member;

        /// <summary>
        /// The lowest acceptable snapshot index. The member may have stored a log-only snapshot before this entry, which would take precedence over an older
        /// full one.
        /// </summary>
        public LogIndex From => from;

        /// <summary>The term of the transfer that is under way.</summary>
        public Term SentIn { get; set; }

        public MonotonicTime RetryAt { get; set; }

        public bool IsDone { get; set; }
    }
}
