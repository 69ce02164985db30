using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader write the feature level (invariant "versioned formats") and the keyspace's policy to the log, before other commands.</summary>
internal sealed class SettingsProposer(RaftCore core, AppliedState applied, ReplicaClock clock, ProposalQueue proposals)
{
    // The settings that this replica last proposed, and their terms.
    private (Term Term, ushort Level) _proposedLevel;
    private (Term Term, Epoch Epoch) _proposedPolicy;

    /// <inheritdoc cref="BucketReplica.FeatureFloor"/>
    public ushort FeatureFloor { get; set; } = FeatureLevels.Oldest;

    /// <inheritdoc cref="BucketReplica.Policy"/>
    public BucketPolicy Policy { get; set; }

    /// <summary>Whether an upgrade must be proposed even without another command.</summary>
    /// <remarks>
    /// A sleeping leader is not woken for an upgrade, which instead accompanies its next command. A new leader first applies the entries of earlier terms,
    /// which may already contain the upgrade.
    /// </remarks>
    public bool IsUpgradeDue => IsUpgradeMissing && core.Hibernation == HibernationPhase.Awake && applied.Term == core.Term;

    private bool IsUpgradeMissing => core.Role == RaftRole.Leader && FeatureFloor > applied.State.FeatureLevel && _proposedLevel != (core.Term, FeatureFloor);

    // An empty policy is skipped if the bucket cannot have another one.
    private bool IsPolicyMissing => Policy.Epoch > applied.State.Policy.Epoch && _proposedPolicy != (core.Term, Policy.Epoch)
        && !(Policy.IsEmpty && applied.State.Policy.IsEmpty && _proposedPolicy == default && applied.Term == core.Term);

    /// <summary>Inserts the missing settings before the commands of this turn. The upgrade comes first, because the policy may need it.</summary>
    public void InsertMissing()
    {
        if (proposals.UnproposedCount > 0 && IsPolicyMissing)
        {
            _proposedPolicy = (core.Term, Policy.Epoch);
            proposals.InsertOwnFirst(Policy.ToCommand(clock.ReadBucketTime()));
        }

        if (IsUpgradeDue || (IsUpgradeMissing && proposals.UnproposedCount > 0))
        {
            _proposedLevel = (core.Term, FeatureFloor);
            proposals.InsertOwnFirst(new RaiseFeatureLevelCommand(clock.ReadBucketTime(), FeatureFloor));
        }
    }

    /// <summary>Makes the settings due again, because their commands may have been refused.</summary>
    public void OnRefused()
    {
        _proposedLevel = default;
        _proposedPolicy.Term = Term.None;
    }
}
