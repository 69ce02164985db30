using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas;

/// <content>
/// The leader's management of log-only members. It appoints the witness, announces which entries the witness may drop, and sends snapshots to members that need
/// their records back.
/// </content>
/// <remarks>
/// Invariant "a majority has the records": at most one voter may lack them, and it is never the only voter. Changes to <see cref="StatelessMembers"/> and to
/// the membership are therefore made one at a time.
/// </remarks>
public sealed partial class BucketReplica
{
    private static readonly TimeSpan RefillRetryDelay = TimeSpan.FromMilliseconds(500);

    // Invariant: one element for each member that the applied state lists as unfilled.
    private readonly List<Refill> _refills = [];

    // The last change of the stateless members that this replica proposed.
    private EntryId _logOnlyChange;

    // Once all other voters hold this entry, the witness is allowed to drop its log. Null if no release is pending.
    private LogIndex? _releaseAt;
    private long _bytesSinceRelease;
    private Term _releaseTerm;

    /// <summary>Whether this replica leads, has the records, and has applied every change of the members that its log holds.</summary>
    public bool CanChangeMembers =>
        IsAwakeLeader && !_state.IsHollow && _appliedTerm == _core.Term && !_core.HasNewerConfig && !_core.Config.IsJoint
        && (_logOnlyChange.Term != _core.Term || _logOnlyChange.Index <= _applied);

    /// <summary>Takes one step towards the witness that the group should have.</summary>
    /// <param name="time">The time.</param>
    /// <param name="wanted">The intended witness, or <see cref="ReplicaId.None"/> for none.</param>
    /// <param name="hasItsMembers">Whether the group has its intended members. No witness is appointed before that.</param>
    public void FollowWitness(ReplicaTime time, ReplicaId wanted, bool hasItsMembers)
    {
        Observe(time);
        var present = _state.Stateless;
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

    /// <summary>Prepares the group for a new member. The replica may have been a member before and dropped its records when it left.</summary>
    /// <returns>Whether it can be added now.</returns>
    public bool TryExpect(ReplicaTime time, ReplicaId newcomer)
    {
        Observe(time);
        if (LevelOfProposals < FeatureLevels.Coordination || _state.Stateless.Contains(newcomer))
        {
            return true;
        }

        TryPropose(WithUnfilled(newcomer));
        return false;
    }

    /// <summary>Tells the leader that a member has a snapshot with all records on its disk.</summary>
    /// <param name="member">The member.</param>
    /// <param name="index">The last entry that the snapshot covers.</param>
    public void ReportFilled(ReplicaId member, LogIndex index)
    {
        if (_refills.Find(each => each.Member == member) is { } refill)
        {
            refill.IsDone |= index >= refill.From;
        }
    }

    private void ObserveTransferEnd(ReplicaId member)
    {
        _refills.Find(refill => refill.Member == member)?.SentIn = Term.None;

        // The witness may have all records now, even if its response was lost.
        _releaseAt = member == _state.Stateless.Witness ? _applied : _releaseAt;
    }

    // Earlier incarnations of the datacenter never return. Removing them keeps the list short.
    private StatelessMembers WithUnfilled(ReplicaId replica) => _state.Stateless with
    {
        Unfilled = _state.Stateless.Unfilled.RemoveAll(each => each.Datacenter == replica.Datacenter && !_core.Config.IsMember(each)).Add(replica),
    };

    private bool TryPropose(StatelessMembers next)
    {
        if (!CanChangeMembers || _state.FeatureLevel < FeatureLevels.Coordination)
        {
            return false;
        }

        var result = _core.Propose(_time.Now, [CommandCodec.Encode(next.ToCommand(ReadBucketTime()))]);
        _logOnlyChange = result.Status == ProposeStatus.Appended ? result.FirstEntry : _logOnlyChange;
        return result.Status == ProposeStatus.Appended;
    }

    /// <summary>Called whenever the members, or those without records, have changed.</summary>
    private void ObserveStateless()
    {
        var (stateless, config) = (_state.Stateless, _core.Config);
        _core.Stateless = [.. config.Members.Where(member => stateless.Contains(member) || (member == _core.Id && _state.IsHollow))];
        _refills.RemoveAll(refill => !config.IsMember(refill.Member) || !stateless.Unfilled.Contains(refill.Member));
        foreach (var member in stateless.Unfilled)
        {
            if (config.IsMember(member) && !_refills.Exists(refill => refill.Member == member))
            {
                _refills.Add(new Refill(member, _applied));
            }
        }

        if (stateless.Witness == ReplicaId.None)
        {
            _releaseTerm = Term.None;
        }

        // The log in storage shrinks only with a snapshot.
        _isSnapshotWanted |= IsWitness && _state.IsHollow;
    }

    /// <summary>Called with each tick.</summary>
    private void ServeLogOnlyReplicas()
    {
        if (_core.Stateless.Count == 0 || !CanChangeMembers)
        {
            return;
        }

        _refills.ForEach(Fill);
        if (_state.Stateless.Witness != ReplicaId.None)
        {
            ReleaseWitnessLog();
        }
    }

    private void Fill(Refill refill)
    {
        if (refill.IsDone || (refill.Member == _core.Id && Latest?.Metadata.Index >= refill.From))
        {
            TryPropose(_state.Stateless with { Unfilled = _state.Stateless.Unfilled.Remove(refill.Member) });
            return;
        }

        // A member that lags further may receive a snapshot from the core, which serves the same purpose.
        var isDue = refill.SentIn != _core.Term && _time.Now >= refill.RetryAt && _core.MatchIndexOf(refill.Member) >= refill.From
            && !Unreachable.Contains(refill.Member);
        if (isDue && ((ISnapshotSource)this).Latest is { } snapshot)
        {
            (refill.SentIn, refill.RetryAt) = (_core.Term, _time.Now + RefillRetryDelay);
            Effects.Messages.Add(new RaftMessage
            {
                Type = RaftMessageType.InstallSnapshot,
                From = _core.Id,
                To = refill.Member,
                Term = _core.Term,
                Snapshot = snapshot,
                SentAt = _time.Now
            });
        }
    }

    private void ReleaseWitnessLog()
    {
        if (_releaseTerm != _core.Term || _bytesSinceRelease >= _options.MinSnapshotLogBytes)
        {
            (_releaseAt, _releaseTerm, _bytesSinceRelease) = (_releaseAt ?? _applied, _core.Term, 0);
        }

        var held = _applied;
        foreach (var voter in _core.Config.Voters)
        {
            held = voter != _state.Stateless.Witness && _core.MatchIndexOf(voter) is { } match && match < held ? match : held;
        }

        if (held >= _releaseAt && held > _state.Stateless.Held && TryPropose(_state.Stateless with { Held = held }))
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
