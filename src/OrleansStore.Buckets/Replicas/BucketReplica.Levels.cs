using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Raises the feature level of the bucket (invariant "versioned formats").</content>
public sealed partial class BucketReplica
{
    // The term in which this replica last proposed an upgrade, and the level it proposed.
    private (Term Term, ushort Level) _raised;

    /// <summary>
    /// The feature level that every process that may host a member of this group supports. It never decreases. The bucket upgrades to it as soon as its leader
    /// is awake.
    /// </summary>
    public ushort FeatureFloor { get; set; } = FeatureLevels.Initial;

    /// <summary>The level at which a command proposed now will be applied. Requests that need a higher level must be rejected.</summary>
    /// <remarks>
    /// The upgrade precedes the command in the log, or is appended together with it. If a leader change discards the upgrade, it also discards the command.
    /// </remarks>
    public ushort LevelOfProposals => Math.Max(FeatureFloor, _state.FeatureLevel);

    private bool IsUpgradePending => _core.Role == RaftRole.Leader && FeatureFloor > _state.FeatureLevel && _raised != (_core.Term, FeatureFloor);

    // A sleeping leader is not woken for an upgrade, which instead accompanies its next command. A new leader first applies the entries of earlier terms, which
    // may already contain the upgrade.
    private bool IsUpgradeDue => IsUpgradePending && _core.Hibernation == HibernationPhase.Awake && _appliedTerm == _core.Term;

    /// <summary>Inserts the upgrade before the commands of this turn.</summary>
    private void RaiseLevelIfDue()
    {
        if (IsUpgradeDue || (IsUpgradePending && _unproposed.Count > 0))
        {
            _raised = (_core.Term, FeatureFloor);
            _unproposed.Insert(0, (new PendingProposal(0, null, Term.None), CommandCodec.Encode(new RaiseFeatureLevelCommand(ReadBucketTime(), FeatureFloor))));
        }
    }
}
